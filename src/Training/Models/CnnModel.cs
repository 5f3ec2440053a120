namespace Starling.Training.Models;

/// <summary>Two convolutions with max pooling, then fully connected layers.</summary>
internal static class CnnModel
{
    public static ModelKind Kind { get; } = CreateKind(
        "cnn", "Two 5x5 convolutions with max pooling, then 512 hidden units.", (32, 64), 512);

    /// <summary>LeNet-5 (LeCun et al. 1998) as experiments on federated learning use it, with ReLU and max pooling.</summary>
    public static ModelKind LeNet5 { get; } = CreateKind(
        "lenet5", "Two 5x5 convolutions with 6 and 16 channels and max pooling, then 120 and 84 hidden units.", (6, 16), 120, 84);

    private static ModelKind CreateKind(string name, string summary, (int First, int Second) channels, params int[] hidden) =>
        new(name, summary, [], (_, task) => Create(name, task, channels, hidden)) { NeedsImages = true, IsBuiltInGraph = true };

    private static Architecture Create(string name, ModelTask task, (int First, int Second) channels, int[] hidden)
    {
        if (task.Input.Image is not { Height: >= 16, Width: >= 16 } image)
            throw new InputException($"model.kind: {name} needs images of at least 16×16 pixels; use linear or mlp for this dataset.");
        var graph = new SequentialGraph(image.Channels, image.Height, image.Width);
        graph.AddPooledConvolution("conv1.", task.Kept(channels.First), side: 5);
        graph.AddPooledConvolution("conv2.", task.Kept(channels.Second), side: 5);
        return graph.AddClassifier(task, hidden.Select(task.Kept), layer => $"fc{layer + 1}.", hasBias: true);
    }
}
