using Xunit;

namespace Starling.Server.Tests.Chaos;

/// <summary>A study that runs on a server survives it.</summary>
[Long]
public sealed class StudyOnAServerTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly StarlingProcesses _processes = new();

    public void Dispose()
    {
        _processes.Dispose();
        _folder.Dispose();
    }

    [Fact(Timeout = 300_000)]
    public async Task OfAServerThatIsKilledTwice_TableAndFigure_AreThoseOfAnUndisturbedStudy()
    {
        string[] files = [.. new[] { "fedavg", "scaffold" }.Select(algorithm => _folder.Write($"{algorithm}.yaml",
            $$"""
            rounds: 150
            data: { source: digits, clients: 6, partition: { kind: dirichlet, alpha: 0.5 } }
            model: { kind: mlp, hidden: [32] }
            local: { steps: 5, batch_size: 16, learning_rate: 0.1 }
            participation: { kind: uniform, count: 3 }
            algorithm: { name: {{algorithm}} }
            """))];
        await StarlingAsync(["run", .. files, "--seeds", "4", "--quiet", "--out", _folder["here"]]);

        using var server = new SiloProcess(0, _folder["data"], _folder["log"], database: null, authority: null, SiloPlace.Here);
        server.Start();
        await AnswersAsync(server.Url);
        var study = StarlingAsync(["run", .. files, "--seeds", "4", "--quiet", "--out", _folder["there"], "--server", server.GrpcUrl.ToString()]);
        foreach (var runs in (int[])[1, 4])
        {
            await Wait.Until(() => study.IsCompleted || Fetched() >= runs, $"{runs} runs are fetched", seconds: 240);
            Assert.False(study.IsCompleted, $"The study ended before the server could be killed: {study.Exception}");
            server.Kill();
            server.Start();
        }

        await study;
        foreach (var name in (string[])["table.txt", "table.csv", "runs.csv", "figure.svg", "figure.pdf"])
            Assert.Equal(File.ReadAllBytes(_folder[$"here/{name}"]), File.ReadAllBytes(_folder[$"there/{name}"]));
    }

    private async Task StarlingAsync(string[] arguments)
    {
        var (process, output) = _processes.Start(arguments);
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, output.ToString());
    }

    private static async Task AnswersAsync(Uri server)
    {
        using var http = new HttpClient(new AsOwner()) { BaseAddress = server };
        await Wait.Until(() => Record.ExceptionAsync(() => http.GetAsync("/")), failure => failure is null, "the server answers");
    }

    private int Fetched() => !Directory.Exists(_folder["there"]) ? 0
        : Directory.GetFiles(_folder["there"], "manifest.json", SearchOption.AllDirectories).Length;
}
