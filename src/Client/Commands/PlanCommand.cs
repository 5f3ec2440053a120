namespace Starling.Client.Commands;

/// <summary><c>starling plan</c>: what an experiment will cost, before it starts.</summary>
internal static class PlanCommand
{
    public static Command Create(Terminal terminal, Catalogue catalogue)
    {
        var (file, sets) = (new Argument<string>("file") { Description = "Experiment file." }, SharedOptions.Sets());
        var json = JsonLines.Option();
        return new ExampleCommand(
            "plan",
            "Estimate the cost of an experiment without running it: parameters, traffic, memory and the graph's spectral gap.",
            "starling plan examples/quickstart.yaml")
        {
            file, sets, json,
        }.Does((parsed, cancellation) => Task.Run(() =>
        {
            var checkedFile = CheckedFile.Load("plan", [parsed.GetValue(file)!], parsed.GetValue(sets)!, catalogue).Single();
            var setup = checkedFile.Naming(() => ExperimentSetup.Load(checkedFile.Experiment));
            if (setup.Mixing is { } mixing)
                TopologyReport.Of(mixing, cancellation);
            var plan = RunPlan.Of(setup);
            if (parsed.GetValue(json))
                JsonLines.Write(terminal, Json(setup, plan));
            else
                Tables.WriteNames(terminal, PlanRows.Create(setup, plan));
        }, cancellation));
    }

    private static object Json(RunSetup setup, RunPlan plan) => new
    {
        setup.Experiment.Name,
        Algorithm = setup.Experiment.Algorithm.Name,
        setup.Clients,
        Parameters = setup.Architecture.Parameters.Dim,
        setup.Experiment.Rounds,
        plan.Participants,
        plan.Prediction.MeanParticipants,
        plan.LocalSteps,
        plan.Samples,
        BytesUp = plan.TotalUp,
        BytesDown = plan.TotalDown,
        WastedUp = (long)plan.Prediction.Total.Up.Discarded,
        Estimate = plan.Prediction.Uncertainty,
        CloudBytesUp = plan.CloudBytes,
        CloudBytesDown = plan.CloudBytes,
        plan.Traffic,
        plan.Late,
        plan.Memory,
        Resources = ResourcePlan.Estimate(setup, plan),
        plan.Topology,
        plan.Time,
        KernelSignature = setup.Kernels,
        Privacy = setup.Privacy?.Manifest(setup.Experiment.Rounds),
        setup.Notes,
    };
}
