using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Api;

/// <summary>What is wrong is refused with the reason, and nothing of it stays.</summary>
public sealed class HostileSubmissionTests(ServerFixture server) : IClassFixture<ServerFixture>
{
    private static readonly byte[] _trace = Encoding.ASCII.GetBytes("1,1,1,1,1,1\n1,1,1,1,1,1\n1,1,1,1,1,1\n1,1,1,1,1,1\n");

    /// <summary>Chunks for one attachment of 3 bytes, and what is said of them.</summary>
    public static TheoryData<string[], string> Streams => new()
    {
        { ["abcd"], "longer than the declared 3 bytes" },
        { ["ab"], "1 of its 3 bytes are missing" },
        { [], "3 of its 3 bytes are missing" },
        { ["abd"], "SHA-256" },
        { ["ab", ""], "empty" },
        { ["abc", "d"], "more bytes than the header declares" },
    };

    [Theory]
    [MemberData(nameof(Streams))]
    public async Task ContentThatIsNotWhatWasAnnounced_IsRefused(string[] chunks, string why)
    {
        var header = Header(RunningServer.Announce("trace.csv", "abc"u8.ToArray()));

        await IsRefused(StatusCode.InvalidArgument, why, [header, .. chunks.Select(chunk => RunningServer.Chunk(Encoding.ASCII.GetBytes(chunk)))]);
    }

    [Fact]
    public async Task FilesInAnotherOrder_AreRefused() => await IsRefused(
        StatusCode.InvalidArgument,
        "attachment a: its content does not match the declared SHA-256; send attachments in the order of the header",
        Header(RunningServer.Announce("a", [1]), RunningServer.Announce("b", [2])),
        RunningServer.Chunk(2),
        RunningServer.Chunk(1));

    [Fact]
    public async Task MessagesInAnotherOrder_AreRefused()
    {
        await IsRefused(StatusCode.InvalidArgument, "must be its header");
        await IsRefused(StatusCode.InvalidArgument, "must be its header", RunningServer.Chunk(1));
        await IsRefused(StatusCode.InvalidArgument, "may contain only chunks of its attachments", Header(RunningServer.Announce("a", [1])), Header());
    }

    [Theory]
    [InlineData("../trace.csv")]
    [InlineData("a/b")]
    [InlineData("/etc/passwd")]
    [InlineData(".hidden")]
    [InlineData("a..b")]
    [InlineData("")]
    [InlineData("a\0b")]
    public async Task NamesThatCouldLeadElsewhere_AreRefused(string name) =>
        await IsRefused(StatusCode.InvalidArgument, "An attachment's name must", Header(RunningServer.Announce(name, [1])));

    [Fact]
    public async Task AnnouncementsThatCannotBe_AreRefused()
    {
        await IsRefused(StatusCode.InvalidArgument, "two attachments have this name", Header(RunningServer.Announce("a", [1]), RunningServer.Announce("A", [1])));
        await IsRefused(StatusCode.InvalidArgument, "32 bytes, not 31", Header(new Attachment { Name = "a", Length = 1, Sha256 = ByteString.CopyFrom(new byte[31]) }));
        await IsRefused(StatusCode.ResourceExhausted, "attachments exceeds the maximum", Header(Announced("a", ulong.MaxValue)));
        await IsRefused(StatusCode.ResourceExhausted, "attachments exceeds the maximum", Header(Announced("a", 1ul << 29), Announced("b", (1ul << 29) + 1)));
        await IsRefused(StatusCode.ResourceExhausted, "65 attachments", Header([.. Enumerable.Range(0, 65).Select(i => Announced($"a{i}", 1))]));
        await IsRefused(StatusCode.ResourceExhausted, "1 MiB", new SubmitRequest { Header = new() { Experiment = new string('#', (1 << 20) + 1) } });
    }

    [Theory]
    [InlineData("/etc/hostname")]
    [InlineData("../inputs/trace.csv")]
    [InlineData("inputs/../trace.csv")]
    [InlineData("inputs/inputs/trace.csv")]
    [InlineData("trace.csv")]
    [InlineData("/etc/no-such-file")]
    public async Task APathThatIsNoAttachment_IsRefusedWithoutLookingAtIt(string path)
    {
        var header = Header(Trace(path), RunningServer.Announce("trace.csv", _trace));

        await IsRefused(
            StatusCode.InvalidArgument, "participation.path: a submitted experiment can refer only to attached files, as inputs/NAME", header, RunningServer.Chunk(_trace));
    }

    [Fact]
    public async Task AnAttachmentThatIsMissing_IsNamed() =>
        await IsRefused(StatusCode.InvalidArgument, "participation.path: there is no attachment other.csv", Header(Trace("inputs/other.csv"), RunningServer.Announce("trace.csv", _trace)), RunningServer.Chunk(_trace));

    [Fact]
    public async Task AnAttachmentThatDoesNotFit_IsNamedWithoutTheServersFolders()
    {
        var error = await IsRefused(
            StatusCode.InvalidArgument, $"{Path.Combine("inputs", "trace.csv")}: the trace has 1 rounds", Header(Trace("inputs/trace.csv"), RunningServer.Announce("trace.csv", "1,1,1,1,1,1\n"u8.ToArray())), RunningServer.Chunk("1,1,1,1,1,1\n"u8.ToArray()));

        Assert.DoesNotContain(server.Folder, error);
    }

    [Theory]
    [InlineData("device: cuda:3", "device: this server runs on cpu")]
    [InlineData("rounds2: 3\nlearning: 1", "experiment.yaml:")]
    [InlineData("max_memory: -1", "max_memory")]
    public async Task WhatAServerDoesNotOffer_IsRefused(string line, string why) =>
        await IsRefused(StatusCode.InvalidArgument, why, new SubmitRequest { Header = new() { Experiment = Digits.Of("fedavg", more: line) } });

    // The model has 64·16 + 16 + 16·10 + 10 = 1,210 parameters, and 2³⁰ / 4,840 = 221,847.
    [Fact]
    public async Task ATrajectoryBeyondTheSizeLimit_IsRejected_WithTheRoundsThatFit() => await IsRefused(
        StatusCode.InvalidArgument, "output.trajectory: the per-round outputs would take 4.51 GiB, but a server stores at most 1 GiB; use at most 221847 rounds",
        new SubmitRequest { Header = new() { Experiment = Digits.Of("fedavg", rounds: 1_000_000, more: "output: { trajectory: true }") } });

    [Fact]
    public async Task AllFaultsOfAFile_AreTold()
    {
        var yaml = Digits.Of("fedavg", more: "one: 1\ntwo: 2");

        var error = await IsRefused(StatusCode.InvalidArgument, "one", new SubmitRequest { Header = new() { Experiment = yaml } });

        Assert.Equal(2, error.Split('\n').Length);
    }

    private static string Trace(string path) => Digits.Of("fedavg").Replace("{ kind: uniform, count: 4 }", $"{{ kind: trace, path: {path} }}");

    private static Attachment Announced(string name, ulong length) =>
        new() { Name = name, Length = length, Sha256 = ByteString.CopyFrom(SHA256.HashData([])) };

    private static SubmitRequest Header(params Attachment[] files) => Header(Digits.Of("fedavg"), files);

    private static SubmitRequest Header(string yaml, params Attachment[] files)
    {
        var header = new SubmitHeader { Experiment = yaml };
        header.Attachments.Add(files);
        return new() { Header = header };
    }

    private async Task<string> IsRefused(StatusCode code, string why, params SubmitRequest[] messages)
    {
        var error = await Assert.ThrowsAsync<RpcException>(() => server.Running.Send(messages));
        var list = await server.Running.Experiments.ListAsync(new ListRequest(), RunningServer.Call());

        Assert.Contains(why, error.Status.Detail);
        Assert.Equal(code, error.StatusCode);
        Assert.Empty(list.Experiments);
        var incoming = Path.Combine(server.Folder, ".starling", "publishing");
        Assert.Empty(Directory.Exists(incoming) ? Directory.GetFileSystemEntries(incoming) : []);
        return error.Status.Detail;
    }
}
