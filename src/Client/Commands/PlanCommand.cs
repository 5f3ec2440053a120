using System.Diagnostics;

namespace Starling.Client.Commands;

/// <summary><c>starling plan</c>: what an experiment or a study will cost, before it starts.</summary>
internal sealed class PlanCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string[]> _files = new("file")
    {
        Description = "Experiment file. With --duration, several files are possible.",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<bool> _duration = new("--duration")
    {
        Description = "Time a few training steps, and estimate how long `starling run` would take on this machine.",
    };
    private readonly Option<string?> _seeds = new("--seeds")
    {
        Description = "With --duration: estimate a study with N seeds.",
        HelpName = "N",
    };
    private readonly Option<string[]> _tune = CreateKeyOption("--tune", "tunes");
    private readonly Option<string?> _tuneSeeds = new("--tune-seeds")
    {
        Description = "With --duration: estimate a study with N tuning seeds.",
        HelpName = "N",
    };
    private readonly Option<string[]> _vary = CreateKeyOption("--vary", "varies");
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "plan",
        "Estimate the cost of an experiment without running it: parameters, traffic, memory and the graph's spectral gap.",
        "starling plan examples/quickstart.yaml",
        "starling plan examples/quickstart.yaml --duration",
        "starling plan fedavg.yaml scaffold.yaml --duration --seeds 5 --vary data.partition.alpha=0.1,1,10")
    {
        _files, _sets, _duration, _seeds, _tune, _tuneSeeds, _vary, _json,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed, cancellation), cancellation));

    private static Option<string[]> CreateKeyOption(string name, string verb) => new(name)
    {
        Description = $"With --duration: estimate a study that {verb} this key, as in `starling run`. Can be repeated.",
        HelpName = "KEY=A,B,...",
        Arity = ArgumentArity.OneOrMore,
    };

    private void Execute(ParseResult parsed, CancellationToken cancellation)
    {
        var seeds = parsed.GetValue(_seeds);
        var request = new StudyRequest(
            parsed.GetValue(_files)!, parsed.GetValue(_sets)!, parsed.GetValue(_tune)!, parsed.GetValue(_vary)!,
            StudyRequest.ParseSeeds(seeds ?? "1"), Measure: null)
        {
            TuningSeeds = StudyRequest.ParseSeeds(parsed.GetValue(_tuneSeeds) ?? "1", _tuneSeeds.Name),
        };
        if (seeds is null && request is { Paths.Length: 1, Tune: [], Vary: [], TuningSeeds: 1 })
            PlanRun(parsed, CheckedFile.Load("plan", request.Paths[0], request.Sets, catalogue), cancellation);
        else if (parsed.GetValue(_duration))
            PlanStudy(parsed, request, cancellation);
        else
            throw new InputException("plan: several files, --seeds, --tune and --vary describe a study; add --duration, or plan one file.");
    }

    private void PlanRun(ParseResult parsed, CheckedFile file, CancellationToken cancellation)
    {
        var isTimed = parsed.GetValue(_duration);

        // Both describe a run on this machine.
        if (isTimed || file.Experiment.Devices is not null)
            file = file.ToSimulation();
        if (isTimed && file.Experiment.HasExternalClients)
            throw new InputException($"--duration: {file.Path} has external clients, which cannot be timed here; remove the option.");
        var clock = Stopwatch.StartNew();
        var setup = file.Naming(() => LoadSetup(file.Experiment));
        var loading = clock.Elapsed;
        var plan = RunPlan.Of(setup, cancellation);
        var rows = PlanRows.Create(setup, plan);
        var json = parsed.GetValue(_json) ? JsonLines.Serialize(Json(setup, plan)) : null;
        if (isTimed)
        {
            using var status = ShowStatus(parsed);
            var duration = DurationPlan.Measure(setup, plan, setup.Experiment.Parallelism!.Value, loading, cancellation);
            rows = rows.Append(("duration", duration.Describe())).Concat(duration.Notes.Select(note => ("note", note)));
            json?["duration"] = JsonLines.Serialize(duration);
        }

        if (json is not null)
            JsonLines.Write(terminal, json);
        else
            Tables.WriteNames(terminal, rows);
    }

    private static RunSetup LoadSetup(Experiment experiment)
    {
        var setup = ExperimentSetup.Load(experiment);
        Runs.Best.BestColumn.Check(setup);
        return setup;
    }

    private void PlanStudy(ParseResult parsed, StudyRequest request, CancellationToken cancellation)
    {
        var loader = new ArmLoader(request, catalogue, former: null, new(seeds: 1, cancellation));
        StudyDuration study;
        using (ShowStatus(parsed))
        {
            var arms = loader.Load(cancellation);
            study = StudyDuration.Measure(arms, request.Seeds, cancellation);
        }

        foreach (var note in loader.Notes)
            terminal.Error.WriteLine($"note: {note}");
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, new { Duration = study });
        else
            Tables.WriteNames(terminal, study.ListRows());
    }

    private StatusArea? ShowStatus(ParseResult parsed) =>
        terminal.IsInteractive && !parsed.GetValue(_json) ? new(terminal, _ => ["Timing a few steps…"]) : null;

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
        NeighbourhoodDistance = Heterogeneity.NeighbourhoodDistance(setup),
        plan.Time,
        KernelSignature = setup.Kernels,
        Privacy = setup.Privacy?.Manifest(setup.Experiment.Rounds),
        Settings = DerivedValues.ListAll(setup.File.Text),
        setup.Notes,
    };
}
