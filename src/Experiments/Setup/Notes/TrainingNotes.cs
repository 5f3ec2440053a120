namespace Starling.Experiments.Setup.Notes;

/// <summary>Notes on keys of training and evaluation that have an effect, but may do less than the user expects.</summary>
internal static class TrainingNotes
{
    public static IEnumerable<RunFinding> Collect(RunSetup setup) => RunFinding.CreateNotes(
        [.. DescribeModel(setup), .. DescribeGradientCodes(setup), .. ListSamplingNotes(setup)]);

    private static IEnumerable<string> DescribeModel(RunSetup setup)
    {
        if (setup.Problem.Parts is { HasAdapters: true } parts && AdapterSetup.NoteOf(parts.Layout) is { } note)
            yield return note;
    }

    private static IEnumerable<string> DescribeGradientCodes(RunSetup setup)
    {
        var algorithm = setup.Experiment.Algorithm;
        if (!AlgorithmFacts.UsesCoding(setup.Experiment))
            yield break;
        var needed = setup.Clients - (algorithm.Options.IntegerOrNull("tolerated") ?? algorithm.Options.Integer("distinct"));
        var sizes = RoundSizes.Predict(setup);
        if (sizes.Most < needed || (sizes.Least < needed && RoundSizes.FindCauseOfAbsence(setup) is not null))
        {
            yield return $"algorithm.name: {algorithm.Name} may be unable to decode a round with fewer than {needed} replies, which then "
                + "leaves the model unchanged; let more clients take part, or tolerate more stragglers";
        }
    }

    /// <summary>Returns a note for each setting that may not do what the user expects.</summary>
    private static IEnumerable<string> ListSamplingNotes(RunSetup setup)
    {
        var local = setup.Experiment.Local;
        if (setup.Data.Train.Task?.Loaders.FirstOrDefault(loader => loader.BatchSize != local.BatchSize) is { } other)
            yield return $"local.batch_size: this key replaces the batch size {other.BatchSize} of the task's training loader";
    }
}
