using Microsoft.Extensions.DependencyInjection;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.Storage;

/// <summary>python/tests/test_served_files.py runs plug-ins whose files differ.</summary>
public sealed class SiloReportTests
{
    private const string Yaml =
        """
        name: keys
        rounds: 2
        data: { source: digits, train_samples: 40, clients: 2 }
        model: { kind: linear }
        local: { steps: 1, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        """;

    [Integration]
    [Fact]
    public async Task ASilo_TrainsTheResolvedFile_AndTheReportsOfOthersReachTheManifest()
    {
        using var folder = new TempFolder();
        await using var server = await RunningServer.Start(folder.Path);
        var silo = server.Server.Services.GetRequiredService<SiloResources>();
        var same = await server.End((await server.Submit(Yaml)).Id);
        var withoutBias = await server.End((await server.Submit(Yaml.Replace("kind: linear", "kind: linear, bias: false"))).Id);
        silo.Store.SetStatus("other", new(ExperimentPhase.Cancelled, "", null));
        silo.Store.Add("other", silo.Store.Submission(same.Id)! with { Resolved = silo.Store.Submission(withoutBias.Id)!.Resolved });
        new SiloReport("b", ["model.base_sha256"], null, null).Add(silo.Store.Records, "other");

        await server.Experiments.ResumeAsync(new() { Id = "other" });
        var other = await server.End("other");

        Assert.Equal(withoutBias.FinalHash, other.FinalHash);
        Assert.StartsWith("The value of model.base_sha256, the hash of the frozen tensors, on silo b differs", other.Notes[^1]);
        Assert.Empty(SiloReport.ReadAll(silo.Store.Records, same.Id));
        using var http = server.Http();
        Assert.Contains(other.Notes[^1], await http.GetStringAsync("/v1/experiments/other/files/manifest.json"));

        await server.Experiments.DeleteAsync(new() { Id = "other" });
        Assert.Empty(SiloReport.ReadAll(silo.Store.Records, "other"));
    }

    [Fact]
    public void ReadAll_LeavesOutDamagedAndNewerRecords()
    {
        var records = new MemoryRecords();
        var report = new SiloReport("a", ["model.bias"], null, null);
        records.Write(report.Add(records, "run"), "{"u8);
        records.Write(report.Add(records, "run"), """{"Version":2}"""u8);
        report.Add(records, "run");

        Assert.Equal("a", Assert.Single(SiloReport.ReadAll(records, "run")).Silo);
    }

    [Theory]
    [InlineData(257, 1, "a", "missing")]
    [InlineData(1, 1024, "a", "missing")]
    [InlineData(1, 1, "\n", "missing")]
    [InlineData(1, 1, "a", "mixed")]
    public void InvalidOpenedFiles_AreRejected(int count, int length, string letter, string version)
    {
        var header = new SubmitHeader { ProgramSha256 = new('0', 64) };
        for (var number = 0; number < count; number++)
            header.OpenedFiles.Add($"{number}{new string(letter[0], length)}", version);

        var error = Assert.Throws<InputException>(() => AnnouncedPlugIn.From(header, Catalogue.BuiltIn, caller: null));

        Assert.StartsWith("opened_files: ", error.Message);
    }
}
