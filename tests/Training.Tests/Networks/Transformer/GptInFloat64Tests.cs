using System.Globalization;
using System.Runtime.InteropServices;

namespace Starling.Training.Tests.Networks.Transformer;

/// <summary>The GPT beside that of bench/gpt.py.</summary>
[Integration]
public sealed class GptInFloat64Tests
{
    [PyTorchTheory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void LossAccuracyAndGradient_AreThoseOfAutogradAndOfDifferences(bool bias, bool tied)
    {
        using var folder = new TempFolder();
        var (gpt, rows) = (new SmallGpt(bias, tied), Enumerable.Range(0, 12).ToArray());
        var (vocabulary, context, width, heads, layers) = gpt.Shape;
        File.Copy(SourceTree.Path("bench/gpt.py"), folder["gpt.py"]);
        folder.Write("numbers", MemoryMarshal.AsBytes<float>([.. gpt.X, .. gpt.Gradient(rows)]).ToArray());

        var found = PyTorch.Run(folder.Path, $"""
            from gpt import Gpt
            torch.set_num_threads(1)
            model = Gpt({vocabulary}, {context}, {width}, {heads}, {layers}, {bias}, {tied}).double()
            x, g = torch.tensor(np.fromfile("numbers", "f4")).double().chunk(2)
            windows = torch.tensor([{string.Join(", ", gpt.Text)}]).unfold(0, {context + 1}, 1)

            def loss(at):
                nn.utils.vector_to_parameters(at, model.parameters())
                return model.mean_loss(windows)

            def slope(j):
                step = 1e-5 * (torch.arange(len(x)) == j).double()
                return (loss(x + step) - loss(x - step)) / 2e-5

            differences = max(abs(slope(j) - g[j]).item() for j in range(0, len(x), 397))
            autograd = torch.cat([part.flatten() for part in torch.autograd.grad(loss(x), list(model.parameters()))])
            right = model(windows[:, :-1]).argmax(2) == windows[:, 1:]
            print(loss(x).item(), right.double().mean().item(), differences, (autograd - g).abs().max().item())
            """).Split(' ').Select(number => double.Parse(number, CultureInfo.InvariantCulture)).ToArray();

        Assert.Equal(found[0], gpt.Results(rows).MeanLoss, 1e-6);
        Assert.Equal(found[1], gpt.Results(rows).Accuracy, 1e-12);
        Assert.All(found[2..], distance => Assert.InRange(distance, 0, 1e-6));
    }
}
