namespace Starling.Simulation.Tests.Generated;

/// <summary>Runs one accepted combination, and checks what must hold for every run.</summary>
internal static class Trial
{
    public static string[] Check(Workbench bench, Combination combination)
    {
        var recorder = new Recorder();
        try
        {
            recorder.Run(bench.Parse(combination));
            var run = new Run(recorder.Directory);
            var setup = recorder.Setup!;
            return
            [
                .. CheckSavedModel(setup, run).Concat(CheckTime(setup, run)).Select(finding => $"{finding} in {combination.Description}"),
                .. new CostAgreement(recorder).Check().Select(finding => $"{finding} in {combination.Description}"),
                .. Conservation.Check(bench, combination),
            ];
        }
        catch (DivergedException)
        {
            // Its message names the round, the client and a remedy.
            return [];
        }
        catch (Exception failure)
        {
            var cause = failure is StarlingException ? failure.Message : failure.ToString();
            return [$"finish: {combination.Description}({combination.Problem[0]}) fails after {recorder.Records.Count} rounds: {cause}"];
        }
        finally
        {
            if (recorder.Directory != "")
                Directory.Delete(recorder.Directory, recursive: true);
        }
    }

    // Groups and the validation split replace the test samples.
    private static IEnumerable<string> CheckSavedModel(RunSetup setup, Run run)
    {
        if (setup.Experiment is not { Model.Kind: "mlp", Data.Groups: null, Evaluation.Split: "test" })
            yield break;
        var scale = setup.Data.Normalisation?.Section;
        var mean = scale?.List<double>("mean")![0] ?? 0;
        var deviation = scale?.List<double>("deviation")![0] ?? 1;
        var loss = 0.0;
        var correct = 0;
        foreach (var (x, label) in Samples.Test)
        {
            var logits = Predict(run.Model, Array.ConvertAll(x, value => (value - mean) / deviation));
            loss += (Samples.LogSumExp(logits) - logits[label]) / Samples.Test.Length;
            correct += Array.IndexOf(logits, logits.Max()) == label ? 1 : 0;
        }

        // Rounding may decide one sample differently.
        var last = run.Rounds[^1];
        var agrees = Math.Abs(loss - last.TestLoss!.Value) <= 1e-4 * Math.Max(1, loss)
            && Math.Abs(correct - (last.TestAccuracy!.Value * Samples.Test.Length)) <= 1.01;
        if (!agrees)
            yield return $"model: the file has loss {loss} and {correct} correct, not {last.TestLoss} and accuracy {last.TestAccuracy},";
    }

    private static double[] Predict(IReadOnlyList<SafeTensor> model, double[] x)
    {
        var tensors = model.ToDictionary(tensor => tensor.Name, tensor => tensor.Data.ToArray().Select(value => (double)value));
        var layers = tensors.Keys.Select(name => name.Split('.')).Where(parts => parts is [_, "weight"]).Select(parts => parts[0]);
        var logits = x;
        foreach (var layer in layers.Order(StringComparer.Ordinal))
        {
            logits = Samples.Multiply(tensors[$"{layer}.weight"], x);
            if (tensors.TryGetValue($"{layer}.bias", out var bias))
                logits = [.. logits.Zip(bias, (sum, offset) => sum + offset)];
            x = Array.ConvertAll(logits, value => Math.Max(0, value));
        }

        return logits;
    }

    private static IEnumerable<string> CheckTime(RunSetup setup, Run run)
    {
        var times = run.Rounds.Select(row => row.SimulatedSeconds).ToArray();
        if (times[^1] is null)
            yield break;
        if (!times.SequenceEqual(times.Order()))
            yield return "time: the clock goes backwards";
        if (run.Rounds.Any(row => row.ExtraOf("idle_share") is < -1e-9 or > 1))
            yield return "time: idle_share is not between 0 and 1";
        var plan = TimePlan.Of(setup);
        if (!plan.AssumesUniformSelection && setup.Experiment.Evaluation.StopAtAccuracy is null && plan.Seconds != times[^1])
            yield return $"time: {plan.Seconds} s are predicted for a run of {times[^1]} s";
    }
}
