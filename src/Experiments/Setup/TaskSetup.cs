namespace Starling.Experiments.Setup;

/// <summary>What follows for an experiment if its model and its data are a Python task.</summary>
internal static class TaskSetup
{
    public static bool IsTask(Experiment experiment) => experiment.Catalogue.Models.Named(experiment.Model.Kind).IsTask;

    /// <summary>Loads the training samples of an external client.</summary>
    /// <param name="experiment">The experiment as the server has sent it.</param>
    /// <param name="client">The client's ID.</param>
    /// <param name="classes">The number of classes that the server knows, or 0.</param>
    public static Dataset OwnSamples(Experiment experiment, int client, int classes)
    {
        var task = new DataTask(default, new(DataFolders.Default)) { Context = new(experiment.Model.Options, 0, client) };
        var samples = experiment.Catalogue.Sources.Named(experiment.Model.Kind).Create(OptionValues.None, task).Samples;
        return samples.Classes > 0 && samples.Classes < classes ? samples.WithClasses(classes) : samples;
    }

    /// <summary>Checks that the task can be evaluated as the experiment asks.</summary>
    /// <exception cref="InputException">It lacks the labels or outputs for a key.</exception>
    public static void CheckEvaluation(Experiment experiment, FederatedData data)
    {
        if (experiment.Task is not { } task)
            return;
        var name = experiment.Model.Kind;
        if (experiment.Evaluation.StopAtAccuracy is not null && !task.HasAccuracy)
            throw new InputException(
                $"evaluation.stop_at_accuracy: {name} has no accuracy; define its outputs, or a metric named accuracy.");
        var impossible = experiment.Metrics.FirstOrDefault(metric =>
            !metric.OfClasses || !(task.ScoresClasses || (metric == TestMetrics.Perplexity && data.Train.Classes == 0)));
        if (impossible is not null)
        {
            throw new InputException(
                $"evaluation.metrics: {impossible.Name} needs labels and one output per class from {name}; define them, or compute the "
                + "metric in its metrics method.");
        }
    }
}
