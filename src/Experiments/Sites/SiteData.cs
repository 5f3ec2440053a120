namespace Starling.Experiments.Sites;

/// <summary>The data of an external client, before <see cref="DataStage"/> prepares them.</summary>
/// <param name="Samples">Its training samples. Empty if a file or a Python task has them.</param>
internal sealed record SiteData(Dataset Samples)
{
    /// <summary>Reads the files. It may be null only if there are none.</summary>
    public SiteReader? Reader { get; init; }

    public string? TrainFile { get; init; }

    public string? TestFile { get; init; }

    /// <summary>Test samples in place of <see cref="TestFile"/>.</summary>
    public Dataset? TestSamples { get; init; }

    /// <summary>Whether the client evaluates on the test samples of its task.</summary>
    public bool EvaluatesTask { get; init; }

    /// <summary>Returns the training samples, and the test samples if the client evaluates.</summary>
    /// <exception cref="InputException">They are missing, or do not fit the experiment.</exception>
    public (Dataset Train, Dataset? Test) Load(Experiment experiment, int? client)
    {
        var input = ExternalSource.ShapeOf(experiment.Data.Options);
        if (TaskSetup.ProvidesSiteSamples(experiment))
            return LoadTask(experiment, client, input.Classes);
        if (client is not null && TrainFile is null && Samples.Count == 0)
            throw new InputException("--data: missing, and the experiment is not a test bed; give this client's .npz or .csv file.");
        if (EvaluatesTask && TestFile is null && TestSamples is null)
            throw new InputException("--evaluate: the experiment's model is not a task; give the test samples with --test-data.");

        var rules = TableRules.From(experiment.Data.Options);
        var hasClasses = TaskSetup.IsTorchTask(experiment) ? input.Classes > 0 : experiment.Model.HasClasses;
        if (Reader is { IsForStatistics: true } && ExternalSource.ListColumns(experiment.Data.Options) is { } columns)
            input = input with { Features = columns.Count };
        var train = Fit("data", TrainFile is null ? Samples : Reader!.Read(TrainFile, rules, input.Image, TestFile), input, hasClasses);
        Dataset? test = null;
        if (TestSamples is not null)
            test = Fit(nameof(TestSamples), TestSamples, input, hasClasses);
        else if (TestFile is not null)
            test = Fit("--test-data", Reader!.Read(TestFile, rules, input.Image), input, hasClasses);
        Reader?.Checking = SiteCheck.None;
        return (train, test);
    }

    private (Dataset Train, Dataset? Test) LoadTask(Experiment experiment, int? client, int classes)
    {
        var name = experiment.Model.Kind;
        if (client is not { } id || TrainFile is not null || Samples.Count > 0)
            throw new InputException($"--data: the task {name} has its own samples; join without this option.");
        if (TestFile is not null)
            throw new InputException($"--test-data: the task {name} has its own samples; use --evaluate instead.");
        if (TestSamples is not null)
            throw new InputException($"TestSamples: the task {name} has its own samples; set EvaluatesTask instead.");
        var data = TaskSetup.OwnSamples(experiment, id, EvaluatesTask);
        if (EvaluatesTask && data.Test is null)
            throw new InputException($"--evaluate: {name}.data has no test samples; return some, or join without this option.");
        return (AddClasses(data.Samples, classes), data.Test is null ? null : AddClasses(data.Test, classes));
    }

    private static Dataset AddClasses(Dataset samples, int classes) =>
        samples.Classes > 0 && samples.Classes < classes ? samples.WithClasses(classes) : samples;

    private Dataset Fit(string key, Dataset data, InputShape input, bool hasClasses)
    {
        Reader?.Checking = SiteCheck.Columns;
        if (data.Features != input.Features)
        {
            throw new InputException(
                $"{key}: the samples have {data.Features} features, but the model expects {input.Features}; "
                + "provide them in the shape that the experiment uses.");
        }

        Reader?.Checking = SiteCheck.Labels;
        if (!hasClasses)
            return data.AsTargets();
        return data.Classes > 0 && data.Classes <= input.Classes
            ? data.WithClasses(input.Classes)
            : throw new InputException(data.Classes == 0
                ? $"{key}: the samples have regression targets, but the model needs class labels; store the labels as integers from 0."
                : $"{key}: a sample has the label {data.Classes - 1}, but the model's classes are 0 to {input.Classes - 1}.");
    }
}
