namespace Starling.Simulation.Tests.Experiments.Setup;

public sealed class RecordedKeysTests
{
    private static readonly string _hash = new('1', 64);

    private static Experiment ResNet => Digits.Of("fedavg", "model={ kind: resnet18-gn }", "corrections=[honest-nodes]");

    [Fact]
    public void Restore_TakesOnlyTheMarkedKeys_AndLeavesTheOriginalAlone()
    {
        var submitted = ResNet;
        var resolved = $"parallelism: 99\ndata:\n  clients: 99\n  sha256: \"{_hash}\"\n  categories: {{ a: [\"a, b:\u00A0c\"] }}\n"
            + "model:\n  stem: pooled\n  cpu_backend: native\ncorrections: [stale-states, tracker-shares]\n";

        var restored = RecordedKeys.Restore(submitted, resolved);

        var expected = submitted with
        {
            Data = submitted.Data with { Sha256 = _hash },
            Model = submitted.Model with { Options = submitted.Model.Options.With("cpu_backend", "native") },
            Corrections = new(["stale-states", "tracker-shares"]),
        };
        Assert.Equal(expected, restored);
        Assert.Null(submitted.Data.Sha256);
        Assert.Null(submitted.Model.Options["cpu_backend"]);
    }

    [Fact]
    public void Restore_UnsetsAKeyThatTheFileLacks_UnlessThereIsNoFile()
    {
        Assert.Null(RecordedKeys.Restore(ResNet, "rounds: 1\n").Corrections);
        Assert.Equal(["honest-nodes"], RecordedKeys.Restore(ResNet, "").Corrections!);
    }

    [Theory]
    [InlineData("model:\n  cpu_backend: other\n", "cpu_backend: 'other' is unknown")]
    [InlineData("model: [", "is damaged")]
    public void Restore_RejectsAnInvalidFile(string resolved, string message) =>
        Assert.Contains(message, Assert.Throws<InputException>(() => RecordedKeys.Restore(ResNet, resolved)).Message);
}
