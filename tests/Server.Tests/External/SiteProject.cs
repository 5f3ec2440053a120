using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Starling.Runs.Studies.Comparisons;
using Starling.Runs.Studies.Records;
using Starling.Runs.Studies.Tables;
using Xunit;

namespace Starling.Server.Tests.External;

/// <summary>Experiments on the tables of <see cref="SiteFixture"/>, and what their runs and sites say.</summary>
public abstract class SiteProject(SiteFixture sites) : IClassFixture<SiteFixture>
{
    protected const string Named = $"{SiteFixture.Shape}, columns: [dose, weight, time]";
    protected const string FedAvg = "algorithm: { name: fedavg }";

    protected SiteFixture Sites => sites;

    protected ConcurrentQueue<string> Printed { get; } = [];

    private protected ExperimentControl Control => sites.Running.Server.Services.GetRequiredService<ExperimentControl>();

    protected Task<string> Submit(int clients, string more = FedAvg, string data = SiteFixture.Data, string model = "") =>
        sites.Submit(SiteFixture.WriteExperiment($"{data}, external_clients: {clients}", more, model));

    protected JoinRequest CreateRequest(string id, int site) => sites.CreateRequest(id, site) with { Report = Printed.Enqueue };

    protected string WriteFile(string text, string extension = "csv")
    {
        var path = sites[$"{Guid.NewGuid():N}.{extension}"];
        File.WriteAllText(path, text);
        return path;
    }

    private protected Manifest ReadManifest(string id) => Manifest.Parse(sites.ReadRunFile(id, "manifest.json"), "manifest.json");

    protected string ReadText(string id, string name) => Encoding.UTF8.GetString(sites.ReadRunFile(id, name));

    protected string ReadNotes(string id) => string.Join('\n', ReadManifest(id).Observations);

    protected RoundRecord ReadRound(string id, int round = 3) => sites.Silo.Store.Commit(id, round)!.Record;

    protected Task WaitForStatus(string id, string expected) =>
        Wait.Until(async () => (await Control.Get(id)).Status.Message, message => message.Contains(expected), $"the status has '{expected}'");

    protected async Task<string> Compare(params string[] ids)
    {
        foreach (var id in ids)
        {
            Directory.CreateDirectory(sites[id]);
            foreach (var name in new[] { "manifest.json", "experiment.yaml", "metrics.csv" })
                await File.WriteAllBytesAsync(sites[$"{id}/{name}"], sites.ReadRunFile(id, name));
        }

        var comparison = new ArmComparison([.. ids.Select((id, i) => new Arm($"arm{i}", [ScoredRun.Read(sites[id])]))], new());
        return string.Concat(comparison.Obstacles) + new OtherMetrics(comparison.Results).WriteMarkdown();
    }
}
