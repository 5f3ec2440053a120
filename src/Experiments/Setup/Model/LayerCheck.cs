namespace Starling.Experiments.Setup.Model;

/// <summary>What an algorithm asks for that adds a term on a layer of the model to the loss.</summary>
internal static class LayerCheck
{
    /// <exception cref="InputException">The model does not show that layer, or gradients are not those of its loss.</exception>
    public static void Check(Experiment experiment, Architecture model)
    {
        if (AlgorithmFacts.EntryOf(experiment) is not { NeedsLayer: { } layer, Name: var name })
            return;
        if (experiment.Bilevel is not null)
        {
            throw new InputException(
                $"bilevel: {name} adds a term to the loss, but bilevel has its own loss terms; use another algorithm.");
        }

        if (experiment.Local.Adversarial is not null)
        {
            throw new InputException(
                $"local.adversarial: {name} compares the outputs of several models on the same inputs; remove this key.");
        }

        if (experiment.BuiltIn.Source == "text")
        {
            throw new InputException(
                $"data.source: {name} needs one label per sample, but a text sample has many; use another dataset or algorithm.");
        }

        // Of an external model only its clients know, who come here, too.
        if (!model.Layers.Contains(layer) && experiment.Model.Kind != "external")
        {
            throw new InputException(layer == Layer.Outputs
                ? $"model.kind: {name} needs the per-class outputs of each sample, which {experiment.Model.Kind} does not expose; "
                    + "use another model."
                : $"model.kind: {name} needs a representation of each sample, which {experiment.Model.Kind} does not expose; "
                    + "use mlp, cnn, or your own module that returns (outputs, representation), both of shape (samples, features).");
        }

        if (layer == Layer.Outputs && experiment.Model.Loss != "cross_entropy")
            throw new InputException($"model.loss: {name} needs one output per class; use cross_entropy.");
    }
}
