namespace Starling.Client.Tests.Routes;

/// <summary>Makes each key of <c>evaluation</c> and <c>output</c>, and each metric, meet the other outputs, a resume and a server.</summary>
public sealed class OutputOptionTests(ServedFolder served) : IClassFixture<ServedFolder>, IDisposable
{
    // The shorter run evaluates its last round, which a straight run does not.
    private const int ShorterRounds = 3;

    private const string Classifier =
        """
        name: tiny
        seed: 1
        rounds: 6
        parallelism: 1
        data: { source: csv, path: tiny.csv, clients: 4, partition: { kind: dirichlet, alpha: 2 } }
        model: { kind: linear }
        local: { steps: 2, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedspeed }
        evaluation: { every: 2 }
        """;

    private static readonly string[] _ring = ["algorithm.name=dfedsam", "topology.kind=ring"];
    private static readonly string[] _personalised = [OutputOption.Personalised, OutputOption.ClientTests];
    private static readonly Dictionary<string, Dictionary<string, string>> _straightRuns = [];

    private readonly TempFolder _folder = new();
    private int _runs;

    public static TheoryData<string> Options => [.. OutputOption.All.Select(option => option.Set)];

    public void Dispose() => _folder.Dispose();

    [Integration]
    [Fact]
    public void EveryKeyAndMetric_HasACaseOrAReason()
    {
        var sections = ExperimentSchema.Root(Catalogue.BuiltIn).Keys.Where(section => section.Name is "evaluation" or "output");
        var keys = sections.SelectMany(section => section.Section!.Keys.Select(key => ($"{section.Name}.{key.Name}", key))).ToDictionary();
        var metrics = keys["evaluation.metrics"].Words.Select(OutputOption.RequestMetric);
        var covered = OutputOption.All.SelectMany(option => new[] { option.Set, option.Set.Split('=')[0] });

        string[] missing = [.. keys.Keys.Concat(metrics).Except(covered).Except(OutputOption.Exemptions.Keys)];

        Assert.True(missing is [], $"Add a case or an exemption to OutputOption for {string.Join(", ", missing)}.");
    }

    [Long]
    [Theory]
    [MemberData(nameof(Options))]
    public async Task AnOption_LeavesOtherOutputsAlone_AndSurvivesAResumeAndAServer(string set)
    {
        var option = OutputOption.All.Single(one => one.Set == set);
        WriteInputs();

        var hasEffect = await CheckAsync(option, []);
        if (option.IsAllowedOnRing)
            hasEffect |= await CheckAsync(option, _ring);
        else
            Assert.Contains($"--set {set}: ", Assert.Throws<InputException>(LoadRing).Message);

        Assert.Equal(option.HasEffect, hasEffect);

        object LoadRing() => ExperimentFile.Load(_folder["tiny.yaml"], [.. option.Needs, .. _ring, set]);
    }

    private static string FindRun(string folder) => Directory.GetDirectories(Path.Combine(folder, "tiny")).Single();

    private static async Task SucceedAsync(params string[] command)
    {
        var (code, _, error) = await Captured.RunAsync([.. command, "--quiet"]);
        Assert.True(code == ExitCode.Done, $"{string.Join(' ', command)}: {error}");
    }

    // Returns whether the option has an effect.
    private async Task<bool> CheckAsync(OutputOption option, string[] experiment)
    {
        var hasEffect = false;
        foreach (var neighbour in (string[][])[[], [OutputOption.PerClient], _personalised])
        {
            string[] sets = [.. neighbour, .. option.Needs, .. experiment];
            var without = await RunStraightAsync(sets);
            var with = await RunStraightAsync([.. sets, option.Set]);
            var kept = without.Keys.Where(name => !option.Changes.Any(name.Contains));
            RunOutputs.AssertEqual(kept, without, with, $"Beside [{string.Join(' ', sets)}]");
            hasEffect |= with.Except(without).Any();
        }

        await CompareRoutesAsync([.. option.Needs, .. experiment, option.Set]);
        await CompareRoutesAsync([OutputOption.PerClient, .. _personalised, .. option.Needs, .. experiment, option.Set]);
        return hasEffect;
    }

    private async Task CompareRoutesAsync(string[] sets)
    {
        var straight = await RunStraightAsync(sets);
        var name = string.Join(' ', sets);

        var interrupted = NameFolder();
        Assert.Equal(ExitCode.Interrupted, await Describe(sets).InterruptAsync(interrupted, ShorterRounds));
        await SucceedAsync("resume", FindRun(interrupted));
        RunOutputs.AssertEqual(straight, RunOutputs.Read(FindRun(interrupted)), $"Resumed with {name}");

        var shorter = await RunAsync([.. sets, $"rounds={ShorterRounds}"]);
        await SucceedAsync("resume", shorter, "--rounds", "6");
        RunOutputs.AssertEqual(straight, RunOutputs.Read(shorter), $"Extended with {name}");

        RunOutputs.AssertEqual(straight, RunOutputs.Read(await RunAsync(sets, "--server", served.Url)), $"On a server with {name}");
    }

    private async Task<Dictionary<string, string>> RunStraightAsync(string[] sets)
    {
        var key = string.Join(' ', sets);
        if (!_straightRuns.TryGetValue(key, out var outputs))
            _straightRuns[key] = outputs = RunOutputs.Read(await RunAsync(sets));
        return outputs;
    }

    private async Task<string> RunAsync(string[] sets, params string[] options)
    {
        var folder = NameFolder();
        await SucceedAsync(["run", .. Describe(sets).Arguments, "--out", folder, .. options]);
        return FindRun(folder);
    }

    private RouteExperiment Describe(string[] sets) => new(Seed: 1, _folder["tiny.yaml"], sets, PlugIn: null);

    private string NameFolder() => _folder[$"runs-{_runs++}"];

    private void WriteInputs()
    {
        var rows = Enumerable.Range(0, 240).Select(row => $"{((row % 3) + (row * 7 % 23 / 10.0)) / 4},{row * 5 % 31 / 31.0},{row % 3}\n");
        _folder.Write("tiny.csv", "x,y,label\n" + string.Concat(rows));
        _folder.Write("tiny.yaml", Classifier);
    }
}
