namespace Starling.Experiments.Setup;

/// <summary>What an algorithm asks for that adds a term on a layer of the model to the loss.</summary>
internal static class LayerCheck
{
    /// <exception cref="InputException">The model does not show that layer, or gradients are not those of its loss.</exception>
    public static void Check(Experiment experiment, Architecture model)
    {
        if (AlgorithmSetup.EntryOf(experiment) is not { NeedsLayer: { } layer, Name: var name })
            return;
        if (experiment.Bilevel is not null)
            throw new InputException($"bilevel: {name} adds a term to the loss, and bilevel has terms of its own; use another algorithm.");
        if (experiment.Local.Adversarial is not null)
            throw new InputException($"local.adversarial: {name} compares what several models make of the same inputs; remove it.");
        if (experiment.Data.Source == "text")
            throw new InputException($"data.source: {name} is for samples with one label each, and a text has many; use another.");
        // Of an external model only its clients know, who come here, too.
        if (!model.Layers.Contains(layer) && experiment.Model.Kind != "external")
        {
            throw new InputException(layer == Layer.Outputs
                ? $"model.kind: {name} needs an output for each class of a sample, which {experiment.Model.Kind} does not show; "
                    + "use another model."
                : $"model.kind: {name} needs a representation of each sample, which {experiment.Model.Kind} does not show; use mlp, cnn, "
                    + "or a module of your own that returns (outputs, representation), both of shape (samples, numbers).");
        }

        if (layer == Layer.Outputs && experiment.Model.Loss != "cross_entropy")
            throw new InputException($"model.loss: {name} needs an output for each class; use cross_entropy.");
    }
}
