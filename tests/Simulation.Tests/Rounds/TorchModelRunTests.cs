namespace Starling.Simulation.Tests.Rounds;

/// <summary>Models that only torch computes train to the same bits on one thread and on two.</summary>
[Slow]
public sealed class TorchModelRunTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Long]
    [Fact]
    public void ResNet18_EndsInTheSameHash_OnOneThreadAndTwo() => AssertSameBits(
        "model={ kind: resnet18-gn, cpu_backend: libtorch }", "data.train_samples=30", "data.clients=3", "data.test_fraction=0.01",
        "data.partition={ kind: iid }", "local.steps=1", "evaluation.every=0");

    [Fact]
    public void CharLstm_EndsInTheSameHash_OnOneThreadAndTwo() => AssertSameBits("model.kind=char-lstm", $"data={Text()}");

    public void Dispose() => _folder.Dispose();

    private void AssertSameBits(params string[] sets)
    {
        var (one, two) = (Run("parallelism=1"), Run("parallelism=2"));
        Assert.Equal(one, two);
        Assert.Equal(2, one.Distinct().Count());

        string[] Run(string threads) =>
            [.. new Recorder().Run(Digits.In(_folder.Path, "fedavg", ["rounds=2", threads, .. sets])).Select(record => record.StateHash)];
    }

    // 40 sequences of 12 characters, each followed by the first one again.
    private string Text()
    {
        var path = _folder["text.npz"];
        using var npz = new NpzWriter(path);
        float[] text = [.. Enumerable.Range(0, 40 * 12).Select(i => (float)(i * i % 80))];
        npz.Add<float>("X", [40, 12], text);
        npz.Add<float>("y", [40], text.Where((_, i) => i % 12 == 0).ToArray());
        npz.Complete();
        return $"{{ source: npz, path: {path}, clients: 4 }}";
    }
}
