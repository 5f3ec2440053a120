namespace Starling.Training.Models;

/// <summary>
/// Fully connected layers with ReLU between them. Parameters are named as torch.nn.Linear and torch.nn.Sequential name them.
/// </summary>
internal static class DenseModel
{
    /// <summary>One layer: softmax or linear regression.</summary>
    public static ModelKind Linear { get; } = new("linear", "One linear layer.", [], (_, task) => Create([], task, name: _ => ""))
    { Traits = [Trait.HiddenLayers.RuledOut("has only one").Or("use another model")], IsBuiltInGraph = true };

    /// <summary>Several layers.</summary>
    public static ModelKind Mlp { get; } = new(
        "mlp",
        "A multilayer perceptron: linear layers with ReLU between them.",
        [
            new("hidden", OptionKind.Integers, "Widths of the hidden layers.") { Required = true, Min = 1, Max = 1_000_000 },
            ProjectedTargets.Key,
        ],
        (o, task) => Create(o.List<int>("hidden")!, task, name: layer => $"{2 * layer}.", o["targets"] as string))
    { IsBuiltInGraph = true };

    // torch.nn.Sequential numbers its modules: linear, ReLU, linear, …
    private static Architecture Create(IReadOnlyList<int> hidden, ModelTask task, Func<int, string> name, string? targets = null)
    {
        var isProjected = targets is "l2" or "l1";
        if (isProjected && task.Target.UsesAutograd)
            throw new InputException("model.targets: tpSGD runs only on the native CPU kernels; use device: cpu.");
        int[] widths = [.. hidden.Select(task.Kept)];
        var model = new SequentialGraph(task.Input.Features).AddClassifier(task, widths, name, task.Bias);
        return isProjected ? UseProjectedTargets(model, task, widths, isL1: targets == "l1") : model;
    }

    private static Architecture UseProjectedTargets(Architecture model, ModelTask task, int[] hidden, bool isL1)
    {
        var layout = new ParameterLayout();
        int[] widths = [task.Input.Features, .. hidden, task.Outputs];
        var layers = widths.Skip(1).Select((width, l) => Dense.Append(layout, $"{l}.", widths[l], width, task.Bias)).ToArray();
        var targets = new ProjectedTargets(layers, task.Input.Classes, isL1, task.Context.Seed);
        return model with { HasInputGradients = false, CreateNetwork = () => new DenseNetwork(layers, task.Loss, targets) };
    }
}
