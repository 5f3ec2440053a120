namespace Starling.Simulation.Tests.Rounds;

/// <summary>Runs with a user's module of PyTorch.</summary>
[Slow]
public sealed class TorchScriptRunTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PyTorchTheory]
    [InlineData("nn.Conv2d(1, 4, 3), nn.GroupNorm(2, 4), nn.ReLU(), nn.Flatten(), nn.Linear(144, 10)")]
    [InlineData("Recurrent()")]
    public void Run_HasTheSameBitsOnOneThreadAndTwo_AndIsVerifiedWithoutTheOriginalFile(string layers)
    {
        Save(layers);
        var (one, recorder) = (Run(new(), "parallelism=1"), new Recorder());

        Assert.Equal(one, Run(recorder, "parallelism=2"));
        File.Delete(_folder["net.pt"]);
        var verified = Stored.Verify(recorder.Directory);

        Assert.Equal((true, null), (verified.Agrees, verified.FirstDifference));
        Assert.Equal("True", PyTorch.Run(recorder.Directory, """
            trained = torch.cat([p.detach().flatten() for p in torch.jit.load("model.pt").parameters()])
            print(np.array_equal(trained.numpy(), np.load("model.npz")["params"]))
            """));
        Assert.Contains("init: stored", File.ReadAllText(Path.Combine(recorder.Directory, "experiment.yaml")), StringComparison.Ordinal);
    }

    [PyTorchFact]
    public void WhatAModuleCannotDo_IsRefusedWithItsKey()
    {
        Save("nn.Flatten(), nn.Linear(64, 10)");

        Says("model.init: Starling cannot initialise the layers of torchscript", "model.init=kaiming_uniform");
        Says("model.init: linear has no stored parameters", "model={ kind: linear, init: stored }");
    }

    private void Says(string start, string set)
    {
        var refusal = Assert.Throws<InputException>(() => Load(set));
        Assert.Contains(refusal.Faults, fault => fault.Contains(start, StringComparison.Ordinal));
    }

    private string[] Run(Recorder recorder, string set) => [.. recorder.Run(Load(set)).Select(record => record.StateHash)];

    private Experiment Load(string set) =>
        Digits.In(_folder.Path, "fedavg", "rounds=2", $"model={{ kind: torchscript, path: {_folder["net.pt"]} }}", set);

    // The recurrent layers read which pixels are black.
    private void Save(string layers) => PyTorch.Run(_folder.Path, $"""
        class Recurrent(nn.Module):
            def __init__(self):
                super().__init__()
                self.embedding, self.lstm, self.fc = nn.Embedding(2, 4), nn.LSTM(4, 16, 2, batch_first=True), nn.Linear(16, 10)
            def forward(self, x):
                return self.fc(self.lstm(self.embedding((x > 0).long().flatten(1)))[0][:, -1])
        torch.jit.script(nn.Sequential({layers})).save("net.pt")
        """);
}
