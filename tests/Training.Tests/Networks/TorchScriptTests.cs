using System.Globalization;

namespace Starling.Training.Tests.Networks;

/// <summary>Modules that PyTorch scripts here are trained as PyTorch trains them, or refused with what is wrong.</summary>
[Slow]
public sealed class TorchScriptTests : IDisposable
{
    private const string Convolution =
        """
        class Net(nn.Module):
            def __init__(self):
                super().__init__()
                self.conv = nn.Conv2d(1, 4, 3, padding=1)
                self.norm = nn.GroupNorm(2, 4)
                self.fc = nn.Linear(256, 3)
            def forward(self, x):
                return self.fc(torch.relu(self.norm(self.conv(x))).flatten(1))

        """;

    private const string Recurrent =
        """
        class Net(nn.Module):
            def __init__(self):
                super().__init__()
                self.embedding = nn.Embedding(20, 4)
                self.lstm = nn.LSTM(4, 16, 2, batch_first=True)
                self.fc = nn.Linear(16, 3)
            def forward(self, x):
                return self.fc(self.lstm(self.embedding(x.long()))[0][:, -1])

        """;

    // What torch rewrites after a pass or two, unless it is told not to.
    private const string Fusible =
        """
        class Net(nn.Module):
            def __init__(self):
                super().__init__()
                self.a, self.norm, self.b = nn.Linear(64, 64), nn.LayerNorm(64), nn.Linear(64, 3)
            def forward(self, x):
                return self.b(torch.sigmoid(self.norm(torch.tanh(self.a(x) * 2 + 1) * torch.sigmoid(x))))

        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [PyTorchTheory]
    [InlineData(Convolution, true)]
    [InlineData(Recurrent, false)]
    public void TenSteps_AreThoseOfPyTorch_WhichReadsTheResult(string module, bool isImage)
    {
        Save(module + "net = Net()");
        var data = Samples(isImage ? new ImageShape(1, 8, 8) : null);
        var model = Create(data);
        var (f, x) = (new ClientObjective(model, model.CreateNetwork(), data), Start(model));
        f.Of(Enumerable.Range(0, data.Count).ToArray());

        for (var step = 0; step < 10; step++)
            f.Descend(x, new Batch([.. Enumerable.Range(0, 8).Select(i => ((8 * step) + (3 * i)) % 40)], 0, 8), new Step(0.1f));
        model.WriteModule!(_folder["model.pt"], x.ToArray());

        var printed = PyTorch.Run(_folder.Path, $"""
            data = np.load("data.npz")
            x, y = torch.tensor(data["X"]), torch.tensor(data["y"]).long()
            {(isImage ? "x = x.view(-1, 1, 8, 8)" : "")}
            net, trained = torch.jit.load("net.pt"), torch.jit.load("model.pt")
            sgd = torch.optim.SGD(net.parameters(), 0.1)
            for step in range(10):
                rows = [(8 * step + 3 * i) % 40 for i in range(8)]
                sgd.zero_grad()
                F.cross_entropy(net(x[rows]), y[rows]).backward()
                sgd.step()
            for (name, p), (other, q) in zip(net.named_parameters(), trained.named_parameters()):
                assert name == other and (p - q).norm() < 1e-5 * p.norm(), name
            print(F.cross_entropy(trained(x), y).item(), ",".join(name for name, p in net.named_parameters()))
            """).Split(' ');
        Assert.Equal(double.Parse(printed[0], CultureInfo.InvariantCulture), f.Loss(x, Batch.Full(data.Count)), 1e-5);
        Assert.Equal(printed[1].Split(','), model.Layout.Slots.Select(slot => slot.Name));
    }

    [PyTorchFact]
    public void AModuleThatReturnsItsRepresentation_ShowsIt()
    {
        Save("""
            class Net(nn.Module):
                def __init__(self):
                    super().__init__()
                    self.a, self.b = nn.Linear(64, 5), nn.Linear(5, 3)
                def forward(self, x):
                    z = torch.relu(self.a(x))
                    return self.b(z), z
            net = Net()
            """);
        var data = Samples(null);
        var module = Create(data);
        var mlp = new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, ComputeTarget.Host)
            .Create(DenseModel.Mlp, new(("hidden", new ValueList<int>([5]))));

        Assert.Equal(mlp.Layers, module.Layers);
        Assert.Equal(Gradient(mlp), Gradient(module), (a, b) => Math.Abs(a - b) < 1e-4 * (1 + Math.Abs(a)));

        float[] Gradient(Architecture model)
        {
            var f = new ClientObjective(model, model.CreateNetwork(), data).Of(Enumerable.Range(0, data.Count).ToArray());
            var g = Vector.Zeros(f.Dim);
            ILayers.From(f).Gradient(Start(module), Batch.Full(data.Count), new(Layer.Representation, (_, _, z, into) => z.CopyTo(into)), g);
            return g.ToArray();
        }
    }

    [PyTorchFact]
    public void Gradients_HaveTheSameBitsFromTheFirstPassOn()
    {
        Save(Fusible + "net = Net()");
        var data = Samples(null);
        var model = Create(data);
        var (x, rows) = (Start(model), Enumerable.Range(0, 32).ToArray());

        var first = model.CreateNetwork();
        var gradients = Enumerable.Range(0, 5).Select(_ => Gradient(first)).Append(Gradient(model.CreateNetwork()));

        Assert.Single(gradients.Select(gradient => Convert.ToHexString(System.Runtime.InteropServices.MemoryMarshal.AsBytes<float>(gradient))).Distinct());

        float[] Gradient(INetwork network)
        {
            var g = x.Empty();
            network.Load(data, rows);
            network.Gradient(x, 1, accumulate: false, g);
            return g.ToArray();
        }
    }

    [PyTorchTheory]
    [InlineData("nn.Flatten(), nn.Linear(64, 5)", "8 samples produce outputs of shape (8, 5); the dataset requires (8, 3)")]
    [InlineData("nn.Linear(64, 3)", "the module fails on inputs of shape (8, 1, 8, 8)")]
    [InlineData("nn.Flatten(), nn.Dropout(0.5), nn.Linear(64, 3)", "because of dropout")]
    [InlineData("nn.BatchNorm2d(1), nn.Flatten(), nn.Linear(64, 3)", "'0.running_mean'", "use GroupNorm", "frozen_buffers: true")]
    [InlineData("nn.Flatten(), nn.Linear(64, 3).double()", "'1.weight' are Float64", "model.float()")]
    [InlineData("nn.Flatten()", "no parameters")]
    [InlineData("nn.Flatten(), nn.Linear(64, 3), Rounded()", "the module's outputs have no gradient", "detach")]
    [InlineData("nn.Flatten(), nn.Linear(64, 3), Idle()", "'2.w' does not affect the outputs")]
    [InlineData("nn.Flatten(), nn.Linear(64, 64), nn.Linear(64, 64), nn.Linear(64, 3)); net[2].weight = net[1].weight; net = nn.Sequential(*net",
        "'2.weight' and '1.weight' are the same parameter")]
    public void AModuleThatCannotBeTrainedHere_IsRefusedWithARemedy(string layers, params string[] words)
    {
        Save($"""
            class Rounded(nn.Module):
                def forward(self, x): return x.detach()
            class Idle(nn.Module):
                def __init__(self):
                    super().__init__()
                    self.w = nn.Parameter(torch.ones(2))
                def forward(self, x): return x
            net = nn.Sequential({layers})
            """);

        var refusal = Assert.Throws<InputException>(() => Create(Samples(new ImageShape(1, 8, 8))));

        Assert.All(words.Append(_folder["net.pt"]), word => Assert.Contains(word, refusal.Message, StringComparison.Ordinal));
    }

    [PyTorchFact]
    public void FrozenBuffers_KeepBatchNormalisationAsItIsInTheFile()
    {
        Save("net = nn.Sequential(nn.BatchNorm2d(1), nn.Flatten(), nn.Linear(64, 3))\nnet[0].running_mean += 3");

        Assert.Equal(["0.weight", "0.bias", "2.weight", "2.bias"], Create(Samples(new ImageShape(1, 8, 8)), frozen: true).Layout.Slots.Select(slot => slot.Name));
    }

    [PyTorchFact]
    public void AFileThatIsNoTorchScript_IsRefused()
    {
        PyTorch.Run(_folder.Path, "torch.save(nn.Linear(2, 3).state_dict(), 'net.pt')");
        Refusal.Says("torch.jit.script(model).save(path)", () => Create(Samples(null)));
        _folder.Write("net.pt", "no module");
        Refusal.Says("torch.jit.script(model).save(path)", () => Create(Samples(null)));
    }

    private static Vector Start(Architecture model) => Vector.Of(Initialiser.KaimingUniform(model, new RandomKey(1)));

    private void Save(string module) =>
        PyTorch.Run(_folder.Path, $"torch.manual_seed(1)\n{module}\ntorch.jit.script(net).save('net.pt')");

    private Architecture Create(Dataset data, bool frozen = false) =>
        new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, ComputeTarget.Host).Create(
            TorchScriptModel.Kind, TorchScriptModel.Kind.Values(("path", _folder["net.pt"]), ("frozen_buffers", frozen)));

    // 40 samples of whole numbers below 20, also in data.npz.
    private Dataset Samples(ImageShape? image)
    {
        float[] values = [.. Enumerable.Range(0, 40 * 64).Select(i => (float)(7919L * i % 1009 % 20))];
        int[] labels = [.. Enumerable.Range(0, 40).Select(i => i * i % 3)];
        using var npz = new NpzWriter(_folder["data.npz"]);
        npz.Add<float>("X", [40, 64], values);
        npz.Add<int>("y", [40], labels);
        npz.Complete();
        return Dataset.OfFloats(values, 64, labels, 3, image);
    }
}
