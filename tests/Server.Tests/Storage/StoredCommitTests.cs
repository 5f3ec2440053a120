using System.Text;
using Xunit;

namespace Starling.Server.Tests.Storage;

public sealed class StoredCommitTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Rows of servers before rows had a version hold the record as a line of metrics.csv.</summary>
    [Fact]
    public async Task ADataDirectoryOfTheVersionBefore_IsResumed()
    {
        var yaml = Digits.Of("fedavg", rounds: 40);
        string id;
        await using (var silo = await TestSilo.Start(_folder.Path, new CommitHold(3).AddToSilo))
        {
            id = silo.Submit(yaml);
            await silo.Reach(id, 3);
        }

        var rows = new FileRecordStore(Path.Combine(_folder.Path, "experiments"));
        var store = new ExperimentStore(rows);
        var done = store.RoundsDone(id);
        Assert.Equal(3, done);
        for (var round = 1; round <= done; round++)
            rows.Write(new(id, Table.Commit, 0, round), Encoding.UTF8.GetBytes(Old(store.Commit(id, round)!)));

        await using var next = await TestSilo.Start(_folder.Path);
        var status = await next.End(id);

        var (hash, states, _) = Digits.InProcess(yaml);
        Assert.Equal(hash, status.FinalHash);
        Assert.Equal(states, Enumerable.Range(1, 40).Select(round => next.Store.Commit(id, round)!.Record.StateHash));
    }

    [Fact]
    public void ARowWithoutAVersion_HasEveryValue()
    {
        var rows = new FileRecordStore(_folder.Path);
        rows.Write(new("e", Table.Commit, 0, 2), """
            {"Line":"2,1.88556855484005,,0.4,2,192400,1924,0.0052,1E-07,,,,ccf0","Participants":[1,4],"BytesUp":[192396,4],
            "BytesDown":[1920,4],"Dropped":[{"Client":3,"Reason":"It left."}],"MixedKernels":true}
            """u8);

        var commit = new ExperimentStore(rows).Commit("e", 2)!;

        var expected = new RoundRecord
        {
            Round = 2,
            TrainLoss = 1.88556855484005,
            TestAccuracy = 0.4,
            Participants = 2,
            BytesUp = 192400,
            BytesDown = 1924,
            WallSeconds = 0.0052,
            EvaluationSeconds = 1e-7,
            StateHash = "ccf0",
        };
        Assert.Equal(expected, commit.Record);
        Assert.Equal([1, 4], commit.Participants);
        Assert.Equal([[192396, 4], [1920, 4]], (long[][])[commit.BytesUp, commit.BytesDown]);
        Assert.Equal((new DroppedClient(3, "It left."), true), (Assert.Single(commit.Dropped), commit.MixedKernels));
    }

    [Fact]
    public void ASubmission_OmitsItsNullFields_ExceptTheProgram()
    {
        var stored = RecordDocuments.Encode(Submission.CreatePlaceholder("e"));

        Assert.Equal(
            """{"Text":"","Name":"e","Rounds":0,"SubmittedAt":"1970-01-01T00:00:00+00:00","Inputs":[],"Release":"unknown","Algorithm":"","""
            + """ "Resolved":"","Program":null,"Clients":0,"ExternalClients":0,"Parameters":0,"ResidentBytes":0,"Notes":[]}""".Trim(),
            Encoding.UTF8.GetString(stored));
    }

    [Fact]
    public void ARecord_IsStoredToTheBit()
    {
        var store = new ExperimentStore(new FileRecordStore(_folder.Path));
        var record = new RoundRecord { Round = 1, TrainLoss = 1.0 / 3, TestLoss = double.PositiveInfinity, BytesUp = long.MaxValue };
        store.Add("e", [new(record with { Extra = new Dictionary<string, double> { ["epsilon"] = 0.1 } }, [], [], [], [], false)], null);

        var read = store.Commit("e", 1)!.Record;

        Assert.Equal(0.1, read.Extra!["epsilon"]);
        Assert.Equal(record, read with { Extra = null });
    }

    private static string Old(Commit commit) =>
        $$"""
        {"Line":"{{MetricsCsv.Line(commit.Record)}}","Participants":[{{string.Join(',', commit.Participants)}}],
        "BytesUp":[{{string.Join(',', commit.BytesUp)}}],"BytesDown":[{{string.Join(',', commit.BytesDown)}}],
        "Dropped":[],"MixedKernels":false}
        """;
}
