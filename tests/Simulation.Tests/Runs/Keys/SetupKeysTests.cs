namespace Starling.Simulation.Tests.Runs.Keys;

public sealed class SetupKeysTests
{
    [Theory]
    [InlineData("model:\n  base_sha256: a\n", "model:\n  base_sha256: b\n", "model.base_sha256")]
    [InlineData("data:\n  normalise:\n    mean: [1]\n  clients: 2\n", "data:\n  clients: 3\n", "data.normalise.mean data.clients")]
    [InlineData("data:\n  clients: 2\n", "data:\n  clients: 2\n  sha256: a\n", "")]
    [InlineData("", "model:\n  kind: mlp\n", "")]
    [InlineData("device: cpu\nlocal:\n  steps: 1\n", "device: cuda\nlocal:\n  steps: 2\n", "")]
    [InlineData("model:\n  cpu_backend: native\n", "model:\n  cpu_backend: python\n", "")]
    [InlineData("model:\n  scale: 1E-08\n", "model:\n  scale: 1.0E-08\n", "")]
    [InlineData("data:\n  normalise: true\n", "data:\n  normalise:\n    mean: [1]\nfitted: { data.normalise: \"true\" }\n", "")]
    [InlineData(
        "data:\n  normalise:\n    targets: auto\n",
        "data:\n  normalise:\n    mean: [1]\n    targets: [6, 4]\nfitted: { data.normalise: \"true\", data.normalise.targets: auto }\n", "")]
    [InlineData(
        "data:\n  normalise:\n    targets: [0, 1]\n",
        "data:\n  normalise:\n    mean: [1]\n    targets: [0, 1]\nfitted: { data.normalise: \"true\" }\n", "")]
    public void ListDiffering_NamesTheKeysOfDataAndModel(string expected, string actual, string keys) =>
        Assert.Equal(keys, string.Join(' ', SetupKeys.ListDiffering(expected, actual)));
}
