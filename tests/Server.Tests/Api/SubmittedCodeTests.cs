using System.IO.Compression;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>Which code a server loads. python/tests/test_served_code.py runs such code.</summary>
[Slow]
public sealed class SubmittedCodeTests : IDisposable
{
    private const string Loaded = "The code has reached the loader.";
    private static readonly string _hash = new PlugInCode([new("net.py", [0])]).Sha256;
    private readonly TempFolder _folder = new();

    private ServerOptions Accepting => RunningServer.Options(_folder.Path) with
    {
        Catalogue = Catalogue.BuiltIn with { CodeLoader = (_, _) => throw new InputException(Loaded) },
    };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(null)]
    [InlineData("1a2b3c4d")]
    public void Code_IsAcceptedOnlyFromTheOwnerOrAnAdministrator(string? token)
    {
        var header = new SubmitHeader { ProgramSha256 = _hash, ProgramAttachment = "code.zip" };
        header.Attachments.Add(RunningServer.Announce("code.zip", Zip(["net.py"])));

        var problem = Assert.Throws<ApiProblem>(() => AnnouncedPlugIn.From(header, Accepting.Catalogue, new(Role.Client, 0, "1a2b3c4d")));

        Assert.Contains("requires an administrator's token", problem.Message, StringComparison.Ordinal);
        Assert.NotNull(AnnouncedPlugIn.From(header, Accepting.Catalogue, new(Role.Admin, null, token)));
    }

    [Fact]
    public async Task InvalidCode_IsRejectedBeforeItIsUnpacked()
    {
        var tokens = Accepting.Tokens(TimeProvider.System);
        var admin = tokens.Create(Role.Admin, null, null);
        var client = tokens.Create(Role.Client, 0, null);
        await using var server = await RunningServer.Start(Accepting);

        await AssertRejected(server, null, Zip(["net.py"]), "Authentication is required");
        await AssertRejected(server, client, Zip(["net.py"]), "role does not allow");
        foreach (var name in (string[])["../out.py", "a/../../out.py", _folder["out.py"], "..\\out.py", "C:out.py", "native.so"])
            await AssertRejected(server, admin, Zip(["net.py", name]), "inside the plug-in's folder");
        await AssertRejected(server, admin, Zip(["net.py"], attributes: 0xA1FF << 16), "is a link");
        await AssertRejected(server, admin, Zip(["net.py", "more.py"], length: (8 << 20) + 1), "16 MiB");
        await AssertRejected(server, admin, Zip([.. Enumerable.Range(0, 1001).Select(i => $"m{i}.py")]), "1,000 files");
        await AssertRejected(server, admin, Zip(["net.py", "NET.py/a.py"]), "used twice");
        await AssertRejected(server, admin, Zip(["net.py"], length: 2), $"not {_hash}");
        await AssertRejected(server, admin, Zip([]), "is empty");
        await AssertRejected(server, admin, [1, 2, 3], "not a valid zip");

        Assert.Empty(Directory.GetFiles(_folder.Path, "*.py", SearchOption.AllDirectories));
        await AssertRejected(server, admin, Zip(["net.py"]), Loaded);
    }

    [Fact]
    public async Task AServerWithAnotherPlugIn_RunsBuiltInExperimentsButNoSubmittedCode()
    {
        var catalogue = Catalogue.BuiltIn with { Program = new("other.cs", _folder["other.cs"], new('a', 64)) };
        await using var server = await RunningServer.Start(RunningServer.Options(_folder.Path) with { Catalogue = catalogue });
        var silo = server.Server.Services.GetRequiredService<SiloResources>();
        await AssertRejected(server, null, Zip(["net.py"]), "does not accept code");

        var builtIn = await server.End((await server.Submit(Digits.Of("fedavg"))).Id);
        var stored = silo.Store.Submission(builtIn.Id)!;
        Assert.Equal(State.Complete, builtIn.State);
        Assert.Null(stored.Program);

        silo.Store.Add("earlier", stored with { Program = _hash });
        Assert.Equal(builtIn.FinalHash, (await server.End("earlier")).FinalHash);

        var ownAlgorithm = stored.Resolved.Replace("fedavg", "Own", StringComparison.Ordinal);
        silo.Store.Add("earlier-own", stored with { Program = _hash, Resolved = ownAlgorithm });
        await Assert.ThrowsAsync<OtherProgramException>(() => silo.LoadAsync("earlier-own").AsTask());

        silo.Store.Add("with-code", stored with { Program = _hash, ProgramName = "net.py", ProgramArchive = "code.zip" });
        var pause = await Assert.ThrowsAsync<OtherProgramException>(() => silo.LoadAsync("with-code").AsTask());
        Assert.Contains("--accept-code", pause.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void PlugIns_TakeTurnsOnTheGpuInTheOrderOfSubmission()
    {
        var first = new Submission("", "", 1, DateTimeOffset.UnixEpoch, []) { Program = "first", HasGpuWorkers = true };
        var second = first with { Program = "second" };

        var waiting = GpuTurns.FindWaiting(
        [
            ("running", ExperimentPhase.Running, first), ("a", ExperimentPhase.Queued, first), ("b", ExperimentPhase.Queued, second),
            ("c", ExperimentPhase.Queued, first), ("d", ExperimentPhase.Queued, second with { HasGpuWorkers = false }),
        ]);

        Assert.Equal(["b", "c"], waiting.Order(StringComparer.Ordinal));
    }

    private static async Task AssertRejected(RunningServer server, string? token, byte[] archive, string reason)
    {
        var header = new SubmitHeader { Experiment = Digits.Of("fedavg"), ProgramSha256 = _hash, ProgramAttachment = "code.zip" };
        header.Attachments.Add(RunningServer.Announce("code.zip", archive));

        var error = await Assert.ThrowsAsync<RpcException>(
            () => server.SendAs(token, new() { Header = header }, RunningServer.Chunk(archive)));

        Assert.Contains(reason, error.Status.Detail, StringComparison.Ordinal);
    }

    private static byte[] Zip(string[] names, int length = 1, int attributes = 0)
    {
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var name in names)
            {
                var entry = archive.CreateEntry(name);
                entry.ExternalAttributes = attributes;
                using var content = entry.Open();
                content.Write(new byte[length]);
            }
        }

        return bytes.ToArray();
    }
}
