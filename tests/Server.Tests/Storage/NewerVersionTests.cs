using System.Security.Cryptography;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>Rows as a server of the next version leaves them.</summary>
public sealed class NewerVersionTests : IDisposable
{
    private static readonly Table[] _tables = [Table.Server, Table.Commit, Table.Status, Table.Submission];
    private readonly TempFolder _folder = new();

    private ExperimentStore Store => new(new FileRecordStore(_folder["experiments"]));

    public void Dispose() => _folder.Dispose();

    [Slow]
    [Fact]
    public async Task WhatANewerVersionStored_StaysAsItIs_AndOtherExperimentsGoOn()
    {
        var yaml = Digits.Of("fedavg", rounds: 10);
        var ids = new List<string>();
        await using (var server = await RunningServer.Start(_folder.Path, new CommitHold(3)))
        {
            foreach (var _ in _tables)
                ids.Add((await server.Submit(yaml)).Id);
            await Wait.Until(() => ids.TrueForAll(id => Store.RoundsDone(id) >= 3), "each has three rounds");
        }

        Assert.All(ids, id => Assert.Equal(3, Store.RoundsDone(id)));
        string[] newer = [.. ids.Zip(_tables, NewestRow)];
        Array.ForEach(newer, path => SetVersion(path, 3));
        var before = Rows();
        await using (var server = await RunningServer.Start(_folder.Path))
        {
            var other = (await server.Submit(Digits.Of("fedspeed"))).Id;
            await server.Watch(other);
            Assert.Equal(ExperimentPhase.Complete, Store.Status(other).Phase);

            // Each says what it waits for, in a list that has them all.
            await Wait.Until(async () => (await server.Experiments.ListAsync(new ListRequest(), RunningServer.Call())).Experiments
                .Count(experiment => experiment.Message.Contains("newer version of Starling", StringComparison.Ordinal)) == ids.Count, "each names the cause");
            Assert.Equal(before, Rows().Where(row => !row.Key.Contains(other, StringComparison.Ordinal)));
        }

        Array.ForEach(newer, path => SetVersion(path, 1));
        await using var next = await RunningServer.Start(_folder.Path);
        var hash = Digits.InProcess(yaml).FinalHash;
        foreach (var id in ids)
        {
            await next.Watch(id);
            Assert.Equal(hash, Store.Status(id).FinalHash);
        }
    }

    [Theory]
    [InlineData(nameof(Table.Submission), "{\"Version\":99,\"Text\":7}")]
    [InlineData(nameof(Table.Run), "{\"Version\":2,\"Files\":[]}")]
    [InlineData(nameof(Table.Details), "{\"Version\":3}")]
    [InlineData(nameof(Table.Commit), "{\"Version\":2,\"Commit\":7}")]
    [InlineData(nameof(Table.Status), "{\"Version\":2,\"Phase\":\"waiting\"}")]
    [InlineData(nameof(Table.Status), "{\"Phase\":6,\"Message\":\"\",\"FinalHash\":null}")]
    public void ADocumentOfANewerVersion_IsNotCalledDamaged(string table, string document)
    {
        var key = new RecordKey("e", Enum.Parse<Table>(table), 0, table == "Commit" ? 1 : 0);
        new FileRecordStore(_folder["experiments"]).Write(key, System.Text.Encoding.UTF8.GetBytes(document));
        Action read = key.Table switch
        {
            Table.Submission => () => Store.Submission("e"),
            Table.Run => () => Store.RunFiles("e"),
            Table.Details => () => Store.Details("e"),
            Table.Commit => () => Store.Commit("e", 1),
            _ => () => throw (Store.Status("e") is { IsNewer: true, IsActive: false } ? new NewerVersionException(key) : new InvalidOperationException()),
        };

        Assert.EndsWith("stored by a newer version of Starling; update this server.", Assert.Throws<NewerVersionException>(read).Message);
    }

    private string NewestRow(string id, Table table) =>
        Directory.GetFiles(_folder[$"experiments/{id}/{table}".ToLowerInvariant()], "*.row", SearchOption.AllDirectories).Max()!;

    // starling-row-01
    private static void SetVersion(string path, int version)
    {
        using var row = File.OpenWrite(path);
        row.Position = 14;
        row.WriteByte((byte)('0' + version));
    }

    private SortedDictionary<string, string> Rows() => new(
        Directory.GetFiles(_folder["experiments"], "*.row", SearchOption.AllDirectories)
            .ToDictionary(path => path, path => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(path)))),
        StringComparer.Ordinal);
}
