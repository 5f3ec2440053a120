using Starling.Client.Commands;
using Starling.Client.Remote;

namespace Starling.Client.Tests.Remote;

[Integration]
public sealed class InterruptedStudyTests(ServedFolder served) : IClassFixture<ServedFolder>
{
    private const string Yaml =
        """
        rounds: 4
        data: { source: digits, clients: 2, train_samples: 40 }
        model: { kind: linear }
        local: { steps: 2, batch_size: 16, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        evaluation: { every: 0 }
        """;

    [Theory]
    [InlineData("running", 1)]
    [InlineData("cancelled", 1)]
    [InlineData("stopped", 1)]
    [InlineData("unknown", 2)]
    public async Task AResumedStudy_SubmitsARunAgain_OnlyIfTheServerLacksIt(string name, int submissions)
    {
        var folder = served.In(name);
        var file = served.Write($"{name}.yaml", Yaml);
        using var server = new ServerConnection(new Uri(served.Url), null);
        served.Hold.HoldAfter(1);
        var record = await InterruptStudy(file, folder);
        if (name == "cancelled")
            await served.RunAsync("cancel", File.ReadAllText(record).Trim());
        if (name == "stopped")
        {
            Assert.StartsWith("1 run of", (await served.RunAsync("cancel", folder)).Item2);
            Assert.Contains("has no active runs", (await served.RunAsync("cancel", folder)).Item2);
            Assert.Contains("has no study", (await served.RunAsync("cancel", Path.GetDirectoryName(folder)!)).Item3);
        }

        if (name == "unknown")
        {
            File.WriteAllText(record, "of-another-server");
            Assert.Contains("has none of this study's", (await served.RunAsync("cancel", folder)).Item3);
        }

        served.Hold.Release();

        var (code, _, error) = await served.RunAsync("run", file, "--seeds", "1", "--out", folder);

        Assert.True(code == ExitCode.Done, error);
        Assert.Equal(submissions, await server.List(newest: 0, CancellationToken.None).CountAsync(experiment => experiment.Name == name));
        Assert.False(File.Exists(record));
        Assert.DoesNotContain("inputs have changed", error);
    }

    [Fact]
    public async Task ARepeatedStudy_CancelsTheRunOfAnEditedFile()
    {
        served.Hold.Release();
        var folder = served.In("edited");
        var record = await InterruptStudy(served.Write("edited.yaml", Yaml.Replace("rounds: 4", "rounds: 1000000")), folder);
        var id = File.ReadAllText(record).Trim();
        using var server = new ServerConnection(new Uri(served.Url), null);

        var (code, _, error) = await served.RunAsync("run", served.Write("edited.yaml", Yaml), "--seeds", "1", "--out", folder);

        Assert.False(await StudyCancellation.TryCancelAsync(server, id, CancellationToken.None));
        Assert.True(code == ExitCode.Done, error);
        Assert.Contains($"{id} was cancelled, because its inputs have changed", error);
    }

    [Fact]
    public async Task AStudyThatLosesItsServer_SaysSo()
    {
        var file = served.Write("lost.yaml", Yaml);
        served.Hold.HoldAfter(1);
        var folder = Directory.CreateDirectory(served.In("lost")).FullName;
        using var stop = new CancellationTokenSource();
        using var text = new CapturedText();
        using var errors = TextWriter.Synchronized(text);
        var command = new RunCommand(new(TextWriter.Null, errors, IsInteractive: false), Catalogue.BuiltIn).Create();
        var token = served.Write("owner-token", AsOwner.FindToken(new(served.Url))!);
        Task<int> study;
        using (var relay = new Relay(new(served.Url)))
        {
            var parsed = command.Parse([file, "--seeds", "1", "--out", folder, "--server", $"{relay.Address}", "--token-file", token]);
            study = Task.Run(() => parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false }, stop.Token));
            await Wait.Until(() => FindRecords(folder).Any(), "the run is submitted");
        }

        await served.RunAsync("cancel", File.ReadAllText(FindRecords(folder).Single()).Trim());
        await Wait.Until(ReadErrors, printed => printed.Contains("Lost the connection"), "the study reports the loss", seconds: 120);
        await stop.CancelAsync();
        await study;

        Task<string> ReadErrors()
        {
            lock (errors)
                return Task.FromResult(text.ToString());
        }
    }

    private static IEnumerable<string> FindRecords(string folder) =>
        Directory.GetFiles(folder, ".remote-*").Where(path => Path.GetExtension(path) != ".tmp");

    // Returns the file with the id of the submitted run.
    private async Task<string> InterruptStudy(string file, string folder)
    {
        Directory.CreateDirectory(folder);
        using var stop = new CancellationTokenSource();
        using var errors = new CapturedText();
        var command = new RunCommand(new(TextWriter.Null, errors, IsInteractive: false), Catalogue.BuiltIn).Create();
        var parsed = command.Parse([file, "--seeds", "1", "--out", folder, "--server", served.Url]);
        var study = Task.Run(() => parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false }, stop.Token));
        await Wait.Until(() => study.IsCompleted || FindRecords(folder).Any(), "the run is submitted");
        await stop.CancelAsync();
        Assert.Equal(ExitCode.Interrupted, await study);
        Assert.Equal(1, errors.ToString().AsSpan().Count("Interrupted."));
        Assert.Contains($"starling cancel {folder} --server", errors.ToString());
        return Assert.Single(FindRecords(folder));
    }
}
