#:package Starling@0.6.0
#:package libtorch-cpu-$(NETCoreSdkPortableRuntimeIdentifier)@2.10.0
using Starling;
using Starling.Experiments;
using TorchSharp.Modules;
using static TorchSharp.torch;
using static TorchSharp.torch.nn.functional;

var catalogue = Catalogue.BuiltIn.AddTask("unet", () => new UNet(), new Scans(), (net, batch) =>
    binary_cross_entropy_with_logits(net.call(batch["image"]), batch["mask"], reduction: nn.Reduction.None).mean([1, 2, 3]));

// With arguments, this program is Starling's command line. The server runs it too.
if (args.Length > 0)
    return await StarlingTool.RunAsync(args, _ => catalogue);

var run = await Runner.Load("unet.yaml", catalogue: catalogue).RunAsync(new Uri("http://127.0.0.1:5080"));
Console.WriteLine($"test loss {run.Rounds[^1].TestLoss:F2}");
return 0;

/// <summary>Noisy 16×16 images of a bright square, each with the square's mask.</summary>
internal sealed class Scans : utils.data.Dataset
{
    // Every process must generate the same samples.
    private readonly Tensor noise = randn([400, 1, 16, 16], generator: new Generator(seed: 1));

    public override long Count => noise.shape[0];

    public override Dictionary<string, Tensor> GetTensor(long index)
    {
        var mask = zeros(1, 16, 16);
        mask.narrow(1, index % 10, 6).narrow(2, index / 10 % 10, 6).fill_(1);
        return new() { ["image"] = mask + (0.5 * noise[index]), ["mask"] = mask };
    }
}

/// <summary>A U-Net with one level, which maps images of shape (n, 1, height, width) to logits of the same shape.</summary>
internal sealed class UNet : nn.Module<Tensor, Tensor>
{
    private readonly Sequential down = nn.Sequential(nn.Conv2d(1, 8, 3, padding: 1), nn.ReLU());
    private readonly Sequential bottom = nn.Sequential(
        nn.MaxPool2d(2), nn.Conv2d(8, 16, 3, padding: 1), nn.ReLU(), nn.ConvTranspose2d(16, 8, 2, stride: 2));

    private readonly Conv2d head = nn.Conv2d(16, 1, 3, padding: 1);

    public UNet()
        : base(nameof(UNet)) => RegisterComponents();

    public override Tensor forward(Tensor images)
    {
        var skip = down.call(images);
        return head.call(cat([skip, bottom.call(skip)], dim: 1));
    }
}
