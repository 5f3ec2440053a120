using Xunit;

namespace Starling.Server.Tests.Silos;

/// <summary>The published tool with a heap of 256 MiB, and with more threads than fit in it.</summary>
[Slow]
public sealed class SmallHeapTests : IDisposable
{
    private const string Limit = "does not fit in the 0.27 GB of memory";
    private readonly TempFolder _folder = new();
    private readonly StarlingProcesses _limited = new() { Environment = { ["DOTNET_GCHeapHardLimit"] = "0x10000000", ["DOTNET_PROCESSOR_COUNT"] = "12" } };
    private readonly StarlingProcesses _clients = new();
    private readonly string _url = $"http://127.0.0.1:{FreePort.Next()}";

    public void Dispose()
    {
        _limited.Dispose();
        _clients.Dispose();
        _folder.Dispose();
    }

    // The states alone take 280 MB, and as much again during a round.
    [Long]
    [Theory]
    [InlineData("algorithm: { name: fedspeed }")]
    [InlineData("algorithm: { name: dfedsam }\ntopology: { kind: ring }")]
    public async Task StatesLargerThanTheHeap_GiveTheUsualHash_InRunAndOnASilo(string algorithm)
    {
        var yaml = Describe(algorithm);
        var file = _folder.Write("large.yaml", yaml);
        var hash = Digits.InProcess(yaml).FinalHash;
        await StartServer();

        Assert.Contains(hash, await Run(_limited, 0, "run", file, "--out", _folder["runs"]));
        Assert.Contains(hash, await Run(_clients, 0, "submit", file, "--watch", "--server", _url));
    }

    [Long]
    [Fact]
    public async Task AnExperimentThatCannotFit_NamesTheLimit_AndTheSiloCarriesOn()
    {
        var dense = _folder.Write("dense.yaml", Describe("algorithm: { name: dfedavg }\ntopology: { kind: complete }"));
        var wide = _folder.Write("wide.yaml", Describe("algorithm: { name: fedspeed }", width: 3500));
        var small = Digits.Of("scaffold");
        await StartServer();

        Assert.Contains(Limit, await Run(_limited, 1, "run", wide, "--out", _folder["runs"]));
        Assert.Contains(Limit, await Run(_clients, 2, "submit", wide, "--server", _url));
        Assert.Contains(Limit, await Run(_clients, 1, "submit", dense, "--watch", "--server", _url));
        Assert.Contains(Digits.InProcess(small).FinalHash, await Run(_clients, 0, "submit", _folder.Write("small.yaml", small), "--watch", "--server", _url));
    }

    private static string Describe(string algorithm, int width = 900) => $$"""
        rounds: 2
        data: { source: digits, clients: 80, test_fraction: 0.01 }
        model: { kind: mlp, hidden: [{{width}}, {{width}}] }
        local: { steps: 1, batch_size: 4, learning_rate: 0.01 }
        evaluation: { every: 0, clients: 1 }
        {{algorithm}}
        """;

    private static async Task<string> Run(StarlingProcesses processes, int exitCode, params string[] arguments)
    {
        var (process, output) = processes.Start(arguments);
        await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(3));
        Assert.True(process.ExitCode == exitCode, $"{arguments[0]} exited with {process.ExitCode}: {output}");
        Assert.DoesNotContain("Internal error", output.ToString());
        return output.ToString();
    }

    private async Task StartServer()
    {
        var (_, output) = _limited.Start("serve", "--data", _folder["data"], "--urls", $"{_url},http://127.0.0.1:0");
        await Wait.Until(() => output.Contains("gRPC: "), "the server listens");
    }
}
