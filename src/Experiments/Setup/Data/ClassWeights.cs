namespace Starling.Experiments.Setup.Data;

/// <summary>Applies <c>model.class_weights</c> to the training samples. Test samples stay unweighted.</summary>
internal static class ClassWeights
{
    /// <summary>Returns the key's value, or null. A plug-in's model may have its own option of that name, which is not this key.</summary>
    public static object? Find(Experiment experiment) =>
        experiment.Model.Options[ModelSchema.ClassWeights.Name] is { } value
        && ModelSchema.TakesClassWeights(experiment.Catalogue.Models.Named(experiment.Model.Kind))
            ? value
            : null;

    /// <summary>Returns n/(K·n_c) for the K classes that occur, and 1 for the others.</summary>
    public static ValueList<double> Balance(long[] counts)
    {
        var perClass = (double)counts.Sum() / counts.Count(count => count > 0);
        return new(counts.Select(count => count > 0 ? perClass / count : 1));
    }

    /// <exception cref="InputException">The list does not have one weight per class.</exception>
    public static FederatedData Apply(Experiment experiment, FederatedData data)
    {
        if (Find(experiment) is not { } value)
            return data;
        if (data.Train is { IsText: true } or { Classes: 0 })
            throw new InputException("model.class_weights: this needs samples with one class label each; remove the key.");
        var weights = value as ValueList<double> ?? Balance([.. data.Train.CountLabels(data.TrainingRows())]);
        if (weights.Count != data.Train.Classes)
        {
            throw new InputException(
                $"model.class_weights: {weights.Count} weights are given, but there are {data.Train.Classes} classes; give one for "
                + "each, starting with class 0.");
        }

        return data with { Train = data.Train.WithClassWeights([.. weights]) };
    }
}
