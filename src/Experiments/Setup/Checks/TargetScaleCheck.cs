namespace Starling.Experiments.Setup.Checks;

/// <summary>Finds the user's models that cannot learn standardised targets.</summary>
internal static class TargetScaleCheck
{
    private const int Samples = 16, Trials = 24;

    /// <summary>Whether the default of <c>data.normalise.targets</c> must be taken back.</summary>
    /// <param name="requested">The experiment without that default.</param>
    /// <exception cref="InputException">The user has asked for the scale, but the model's own loss cannot be converted back.</exception>
    public static bool NeedsRawTargets(Experiment requested, ModelStage model, InitialisationStage initial, ComputeTarget target)
    {
        var isScaled = TargetScale.IsRequested(model.Experiment.Data.Normalise);
        if (!isScaled || requested.Origin.IsStored || model.Network.ClientSection is not null)
            return false;
        var isDefault = requested.Data.Normalise?[TargetScale.Name] is null && requested.Model.Init.Path is null;
        var kind = model.Experiment.Catalogue.Models.Named(model.Experiment.Model.Kind);
        if (kind.IsBuiltInGraph)
            return false;
        if (!kind.HasOwnLoss && !ModelStage.ComputesOwnLoss(model.Network))
            return isDefault && model.Parts is null && !HasNegativeOutputs(model.Architecture, initial, target);
        return isDefault ? true : throw new InputException(
            $"{ScaleDefaults.Targets}: {kind.Name} has its own loss, which cannot be reported in the targets' unit; use [0, 1].");
    }

    // A last layer such as ReLU, softplus or the sigmoid never reaches targets below their mean. Others do with some random weights.
    private static bool HasNegativeOutputs(Architecture model, InitialisationStage initial, ComputeTarget target)
    {
        var random = new RandomKey(0).Stream(Purpose.Targets);
        var (width, rows) = (initial.Data.Train.Features, Enumerable.Range(0, Samples).ToArray());
        float[] inputs = [.. Enumerable.Range(0, Samples * width).Select(_ => (float)((4 * random.NextDouble()) - 2))];
        var samples = Dataset.OfTargets(inputs, width, new float[Samples], initial.Data.Train.Image);
        var evaluator = new Evaluator([model.CreateNetwork()]);
        var values = initial.Start.ToArray();
        for (var trial = 0; trial < Trials; trial++)
        {
            var x = (model.Place ?? target.Place)([.. values]);
            if (evaluator.Evaluate(x, samples, rows, SampleResults.For(Samples, forMetrics: true)).Scores.Any(output => !(output >= 0)))
                return true;
            for (var i = 0; i < model.Parameters.Dim; i++)
                values[i] = (float)(random.NextDouble() - 0.5);
        }

        return false;
    }
}
