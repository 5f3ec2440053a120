namespace Starling.Client.Tests.Commands;

/// <summary>What needs a GPU is tested in python/tests/test_gpu_studies.py.</summary>
public sealed class GpusOptionTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public GpusOptionTests() => File.WriteAllText(
        _folder["a.yaml"],
        """
        rounds: 1
        device: cpu
        data: { source: digits, clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--seeds 2 --gpus 0,,1", "such as 0,0,1; got '0,,1'")]
    [InlineData("--seeds 2 --gpus cuda:0", "such as 0,0,1; got 'cuda:0'")]
    [InlineData("--seeds 2 --gpus=-1", "such as 0,0,1; got '-1'")]
    [InlineData("--gpus 0", "this option is for a study")]
    [InlineData("--seeds 2 --gpus 0", "no arm trains on a GPU; add --set device=cuda")]
    [InlineData("--seeds 2 --gpus 0 --set device=cuda:1", "the list chooses the GPUs, but device is 'cuda:1'")]
    [InlineData("--seeds 2 --gpus 0 --set data.external_clients=1", "external clients serve one run at a time")]
    [InlineData("--seeds 2 --gpus 0 --server http://127.0.0.1:9", "a server uses the GPUs of `serve --device`")]
    public async Task AWrongUse_IsRejected_AndNothingIsWritten(string options, string fault)
    {
        var (code, _, error) = await Captured.RunAsync(["run", _folder["a.yaml"], "--out", _folder["study"], .. options.Split(' ')]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(fault, error);
        Assert.False(Directory.Exists(_folder["study"]));
    }

    [Fact]
    public async Task TheLibrary_ChecksItsListInTheSameWay()
    {
        var error = await Assert.ThrowsAsync<InputException>(
            () => Catalogue.BuiltIn.StudyAsync([_folder["a.yaml"]], seeds: 2, folder: _folder["study"], gpus: [0, 0]));

        Assert.Contains("no arm trains on a GPU", error.Message);
    }
}
