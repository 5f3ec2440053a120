namespace Starling.Simulation.Tests.Experiments.Pretrained;

/// <summary><c>model.init: { path: FILE }</c> with named tensors.</summary>
[Slow]
public sealed class StoredParametersTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PyTorchFact]
    public void StateDict_IsTakenByName_WhateverItsOrder()
    {
        PyTorch.Run(_folder.Path, """
            net = nn.Sequential(nn.Linear(64, 4), nn.ReLU(), nn.Linear(4, 10))
            np.savez("init.npz", params=torch.cat([p.detach().flatten() for p in net.parameters()]).numpy())
            torch.save(net.state_dict(), "init.pt")
            torch.save(dict(reversed(list(net.state_dict().items()))), "reversed.pt")
            """);

        var expected = Start("init.npz");
        Assert.Equal(expected, Start("init.pt"));
        Assert.Equal(expected, Start("reversed.pt"));
    }

    [PyTorchFact]
    public void NamesOfWrappedModels_AreTheModels()
    {
        PyTorch.Run(_folder.Path, """
            net = nn.Sequential(nn.Linear(64, 4), nn.ReLU(), nn.Linear(4, 10))
            state = net.state_dict()
            torch.save(state, "init.pt")
            torch.save(nn.DataParallel(net).state_dict(), "parallel.pt")
            torch.save(torch.optim.swa_utils.AveragedModel(net).state_dict(), "averaged.pt")
            torch.save({f"_orig_mod.module.{name}": value for name, value in state.items()}, "compiled.pt")
            torch.save({f"{name[0]}._orig_mod{name[1:]}": value for name, value in state.items()}, "parts.pt")
            torch.save({**state, **{f"module.{name}": value for name, value in state.items()}}, "twice.pt")
            torch.save({name: (value * 9).to(torch.int8) for name, value in state.items()}, "quantised.pt")
            """);

        var expected = Start("init.pt");
        Assert.All((string[])["parallel.pt", "averaged.pt", "compiled.pt", "parts.pt"], file => Assert.Equal(expected, Start(file)));
        Assert.Contains("there are 2 tensors named '0.weight'", Assert.Throws<InputException>(() => Start("twice.pt")).Message, StringComparison.Ordinal);
        Assert.Contains("'0.weight' contains integers", Assert.Throws<InputException>(() => Start("quantised.pt")).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void SafeTensors_OfARun_AreWhereItEnded()
    {
        var first = new Recorder();
        first.Run(Load("kaiming_uniform"));
        File.Copy(Path.Combine(first.Directory, "model.safetensors"), _folder["m.safetensors"]);
        using var npz = NpzReader.Open(Path.Combine(first.Directory, "model.npz"));

        Assert.Equal(npz.Read<float>("params").Data, Start("m.safetensors"));
    }

    [Fact]
    public void OtherNamesAndShapes_AreRefusedWithTheNearest()
    {
        SafeTensor[] tensors =
            [new("0.weight", [4, 64], new float[256]), new("0.bias", [4], new float[4]), new("2.weight", [10, 4], new float[40])];
        SafeTensorsWriter.Write(_folder["a"], [.. tensors, new("2.bia", [10], new float[10])]);
        SafeTensorsWriter.Write(_folder["b"], [.. tensors, new("2.bias", [5, 2], new float[10])]);

        var names = Assert.Throws<InputException>(() => Start("a"));
        Assert.Contains("the model has no '2.bia' (did you mean 2.bias?)", names.Faults[0], StringComparison.Ordinal);
        Assert.Contains("'2.bias' is missing (did you mean 2.bia?)", names.Faults[1], StringComparison.Ordinal);
        Assert.Contains("'2.bias' has shape (5, 2), but the model's has (10)", Assert.Throws<InputException>(() => Start("b")).Message, StringComparison.Ordinal);
    }

    private float[] Start(string file) => ExperimentSetup.Load(Load($"{{ path: {_folder[file]} }}")).Problem.X0.ToArray();

    private Experiment Load(string init) =>
        Digits.In(_folder.Path, "fedavg", "rounds=1", $"model={{ kind: mlp, hidden: [4], init: {init} }}");
}
