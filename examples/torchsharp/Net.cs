using Starling.Training.Data;
using TorchSharp.Modules;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;

/// <summary>A small CNN that maps images of shape (n, channels, height, width) to logits of shape (n, classes).</summary>
internal sealed class Net : Module<Tensor, Tensor>
{
    private readonly Sequential features;
    private readonly Sequential classifier;

    public Net(ImageShape image, int classes, double dropout = 0.3)
        : base(nameof(Net))
    {
        features = Sequential(
            Conv2d(image.Channels, 16, 3, padding: 1), BatchNorm2d(16), ReLU(), MaxPool2d(2),
            Conv2d(16, 32, 3, padding: 1), BatchNorm2d(32), ReLU(), MaxPool2d(2));
        classifier = Sequential(Dropout(dropout), Linear(32 * (image.Height / 4) * (image.Width / 4), classes));
        RegisterComponents();
    }

    public override Tensor forward(Tensor images) => classifier.call(features.call(images).flatten(1));
}
