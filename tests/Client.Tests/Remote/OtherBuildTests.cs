using System.Reflection;
using System.Reflection.Emit;
using Starling.Training.Data;
using Starling.Training.Models;

namespace Starling.Client.Tests.Remote;

/// <summary>A project that was edited after its server had started.</summary>
[Slow]
public sealed class OtherBuildTests : IAsyncLifetime
{
    private const string Error = "error: The code of project.dll on the server differs";
    private const string Text =
        """
        rounds: 2
        data: { source: digits, clients: 1, train_samples: 200 }
        model: { kind: net }
        local: { steps: 2, batch_size: 8, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    private static readonly Catalogue _before = CreateBuild(weight: 0);
    private static readonly Catalogue _edited = CreateBuild(weight: 0.01f);

    private readonly ServedFolder _served = new() { Catalogue = _before };

    private Uri Server => new(_served.Url);

    private string File => _served.Write("net.yaml", $"{Text}\noutput: {{ directory: runs }}");

    public Task InitializeAsync() => _served.InitializeAsync();

    public Task DisposeAsync() => _served.DisposeAsync();

    [Fact]
    public async Task CommandsAndCallsFail_UnlessTheBuildIsTheSameOrUnused()
    {
        Assert.StartsWith(Error, await FailAsync("run", File, "-q"));
        Assert.StartsWith(Error, await FailAsync("submit", File));
        Assert.StartsWith(Error, await FailAsync("run", File, "--seeds", "2", "--out", _served.In("study")));
        Assert.Empty((await RunAsync(_edited, "run", File, "-q", "--set", "model.kind=linear")).Error);
        Assert.Empty((await RunAsync(_before, "submit", File)).Error);
        Assert.DoesNotContain((await Runner.Load(File, catalogue: _before).RunAsync(Server)).Observations, text => text.Contains("project.dll"));

        var experiment = Runner.Load(File, catalogue: _edited);
        Assert.Contains("allowOtherCode", (await Assert.ThrowsAsync<StarlingException>(() => experiment.RunAsync(Server))).Message);
        var allowed = await experiment.RunAsync(Server, allowOtherCode: true);
        Assert.Equal(Severities.Misleading, Assert.Single(allowed.Manifest.ListFindings(), one => one.Topic == Topics.OtherBuild).Severity);
        await Assert.ThrowsAsync<StarlingException>(() => _edited.StudyAsync([File], seeds: 1, folder: _served.In("study"), server: Server));
        Assert.False(Directory.Exists(_served.In("study")));
    }

    [Fact]
    public async Task AnAllowedStudy_WarnsOnce_AndTrainsAgainAfterARestart()
    {
        string[] study = ["run", File, "--seeds", "2", "--out", _served.In("study")];
        await _edited.StudyAsync([File], seeds: 2, folder: _served.In("local"));
        List<string> reported = [];

        await _edited.StudyAsync([File], seeds: 2, folder: _served.In("study"), server: Server, allowOtherCode: true, report: reported.Add);

        Assert.Single(reported, line => line.StartsWith("warning: The code of project.dll on the server differs", StringComparison.Ordinal));
        Assert.NotEqual(ReadTable("local"), ReadTable("study"));

        await _served.RestartAsync(_edited);
        var (output, error) = await RunAsync(_edited, study);

        Assert.Contains("2 to train (the build of project.dll", output);
        Assert.Equal((ReadTable("local"), ""), (ReadTable("study"), error));
        Assert.Contains("2 kept", (await RunAsync(_edited, study)).Out);

        string ReadTable(string folder) => System.IO.File.ReadAllText(_served.In($"{folder}/table.txt"));
    }

    [Fact]
    public async Task ASite_TakesPart_AndBothSidesGetANoteOnlyForOtherCode()
    {
        foreach (var catalogue in (Catalogue[])[_edited, _before])
        {
            List<string> notes = [];
            var id = (await RunAsync(_before, "submit", File, "--set", "federation.test_bed=true")).Out.Trim();
            var request = new JoinRequest(Server, id, 0, Dataset.Empty(new(1, 0, null)), _served.In("state")) { Catalogue = catalogue, Report = notes.Add };

            await new Joiner(request).Run(CancellationToken.None);

            var run = new Run((await RunAsync(_before, "fetch", id, "--out", _served.In("fetched"))).Out.Trim());
            var isEdited = ReferenceEquals(catalogue, _edited);
            Assert.Equal(isEdited, notes.Exists(note => note.Contains("other code than the server. Its build of project.dll differs")));
            Assert.Equal(isEdited, run.Observations.Any(text => text.Contains("joined with other code")));
        }
    }

    [Fact]
    public async Task AServerWithoutTheCode_ComparesASiteWithTheSubmitter()
    {
        await _served.RestartAsync(Catalogue.BuiltIn);
        var samples = Dataset.OfFloats([0, 1, 1, 0], features: 2, [0, 1], classes: 2);
        foreach (var catalogue in (Catalogue[])[_edited, _before])
        {
            List<string> notes = [];
            var id = (await RunAsync(_before, "submit", File, "--set", "data={ source: external, features: 2, classes: 2, external_clients: 1 }")).Out.Trim();

            await new Joiner(new(Server, id, 0, samples, _served.In("state")) { Catalogue = catalogue, Report = notes.Add }).Run(CancellationToken.None);

            var run = new Run((await RunAsync(_before, "fetch", id, "--out", _served.In("fetched"))).Out.Trim());
            var isEdited = ReferenceEquals(catalogue, _edited);
            Assert.Equal(isEdited, notes.Exists(note => note.Contains("Its build of project.dll differs")));
            Assert.Equal(isEdited, run.Observations.Any(text => text.Contains("joined with other code")));
        }
    }

    // Each call makes another assembly of the same name.
    private static Catalogue CreateBuild(float weight)
    {
        var type = AssemblyBuilder.DefineDynamicAssembly(new("project"), AssemblyBuilderAccess.Run).DefineDynamicModule("project").DefineType("Code");
        type.DefineMethod("Run", MethodAttributes.Public | MethodAttributes.Static).GetILGenerator().Emit(OpCodes.Ret);
        var model = new ModelKind("net", "A test.", [], (_, task) =>
        {
            var linear = DenseModel.Linear.Create(DenseModel.Linear.Values(), task);
            return weight == 0 ? linear : linear with { Initial = [.. linear.Initial.Select(_ => Initialiser.Constant(weight))] };
        })
        {
            WrappedCode = [type.CreateType().GetMethod("Run")!.CreateDelegate<Action>()],
        };
        return Catalogue.BuiltIn with { Models = [.. Catalogue.BuiltIn.Models, model] };
    }

    private async Task<string> FailAsync(params string[] args)
    {
        using var error = new CapturedText();
        var code = await CommandLine.RunAsync([.. args, "--server", _served.Url], new Terminal(TextWriter.Null, error, IsInteractive: false), _edited);
        Assert.NotEqual(ExitCode.Done, code);
        return error.ToString();
    }

    private async Task<(string Out, string Error)> RunAsync(Catalogue catalogue, params string[] args)
    {
        using var output = new CapturedText();
        using var error = new CapturedText();
        var code = await CommandLine.RunAsync([.. args, "--server", _served.Url], new Terminal(output, error, IsInteractive: false), catalogue);
        Assert.True(code == ExitCode.Done, error.ToString());
        return (output.ToString(), error.ToString());
    }
}
