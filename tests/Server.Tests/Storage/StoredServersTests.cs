using System.IO.Compression;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>
/// Data directories in which servers of earlier versions were killed in the midst of an experiment: tests/stored/COMMIT/server. These files
/// never change.
/// </summary>
public sealed class StoredServersTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fb81eb63", "")]
    [InlineData("6918131", "")]
    [InlineData("4fb2eeac", "data")]
    public async Task ExperimentsOfAnEarlierVersion_EndInTheirHashes(string version, string data)
    {
        var stored = SourceTree.Path($"tests/stored/{version}/server");
        _folder.Copy(Path.Combine(stored, data));
        await using var silo = await TestSilo.Start(_folder.Path);
        foreach (var cells in File.ReadLines(Path.Combine(stored, "final-hashes.csv")).Skip(1).Select(line => line.Split(',')))
        {
            Assert.Equal(cells[1], (await silo.End(cells[0])).FinalHash);
            Assert.Empty(SiloReport.ReadAll(silo.Store.Records, cells[0]));
        }
    }

    [Theory]
    [InlineData("5816a7b3", null)]
    [InlineData("submission-34", "mean_node_accuracy")]
    public async Task AStoredRing_KeepsItsColumns_AndItsMeasureIfItHasOne(string version, string? measure)
    {
        _folder.Copy(StoredData.Locate($"{version}/server"));
        await using var silo = await TestSilo.Start(_folder.Path);
        var id = silo.Store.All().Single();

        Assert.Equal("5b4d46cbd924c0134d3c3a3f903ac55cfec2df30fb02274e839fdfa180a01dd4", (await silo.End(id)).FinalHash);

        var (number, _) = silo.Store.RunFiles(id)!.Index().Single(file => file.Item.Name == "metrics.csv");
        var metrics = System.Text.Encoding.UTF8.GetString([.. silo.Resources.Files.Read(id, Table.RunFile, number).SelectMany(piece => piece)]);
        Assert.Equal(measure is not null, metrics.Contains("mean_node_f1_macro"));
        Assert.Equal(measure, silo.Store.Submission(id)!.Measure);
    }

    // Its folder has 40 of 160 rounds, the client's token and the state that the client remembers.
    [Slow]
    [Theory]
    [InlineData("fb81eb63", "dcc7ab11c6faeebe378a4ed6035a2efe173e0c23f7b3312ebf3e0fdf9ad1ee64")]
    [InlineData("6918131", "e379716aa84042b04ca3e19d515d6c1093849ad96116dcbb90da5eb1b1b9a962")]
    public async Task AClientOfAnEarlierVersion_GoesOnWithItsTokenAndState(string version, string hash)
    {
        _folder.Copy(SourceTree.Path($"tests/stored/{version}/joined"));
        var samples = OwnSamples.Load(NpzSource.Kind, ("path", _folder["mine.npz"]));
        await using var server = await RunningServer.Start(_folder.Path);

        var end = await new Joiner(new(server.Server.GrpcUrl, "", 3, samples, _folder["state"])
        {
            Token = File.ReadAllText(_folder["token"]).Trim(),
        }).Run(CancellationToken.None);

        Assert.Equal(new(JoinEndReason.Complete, hash), end);
    }

    // The server and its three clients were killed while they masked round 9. Keys are never stored, so that round has no participants.
    [Slow]
    [Fact(Timeout = 120_000)]
    public async Task SecureAggregationOfAnEarlierVersion_ResumesWithItsClients()
    {
        const string Hash = "3e0230db7f1b734dd309c692f2af0757f3fcc7a820195437b929b8b55dbbc7f1";
        var stored = SourceTree.Path("tests/stored/f680bdb3");
        _folder.Copy(Path.Combine(stored, "server"));
        await using var server = await RunningServer.Start(_folder["data"]);

        var ends = await Task.WhenAll(Enumerable.Range(0, 3).Select(client => new Joiner(
            new(server.Server.GrpcUrl, "", client, ExternalDigits.Read($"{stored}/experiments/client{client}.npz"), _folder[$"state-{client}"])
            {
                Token = File.ReadAllText(_folder["token-admin"]).Trim(),
                Secure = 3,
            }).Run(CancellationToken.None)));

        Assert.All(ends, end => Assert.Equal(new(JoinEndReason.Complete, Hash), end));
    }

    [Long]
    [PostgresTheory]
    [InlineData("fb81eb63")]
    [InlineData("6918131")]
    public async Task ADatabaseOfAnEarlierVersion_IsTakenUp(string version)
    {
        using var postgres = new PostgresServer();
        using (var dump = new GZipStream(File.OpenRead(SourceTree.Path($"tests/stored/{version}/postgres.sql.gz")), CompressionMode.Decompress))
        {
            using var file = File.Create(_folder["dump.sql"]);
            dump.CopyTo(file);
        }

        postgres.Load(_folder["dump.sql"]);
        await using var silo = await TestSilo.StartOnDatabase(postgres.ConnectionString);

        foreach (var cells in File.ReadLines(SourceTree.Path($"tests/stored/{version}/postgres-hashes.csv")).Skip(1).Select(line => line.Split(',')))
        {
            var id = silo.Store.All().Single(id => id.StartsWith(cells[0], StringComparison.Ordinal));
            Assert.Equal(cells[1], (await silo.End(id)).FinalHash);
        }
    }
}
