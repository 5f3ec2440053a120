using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Starling.Server.Tests.Api;

public sealed class SubmissionsTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>A supervisor that finds an experiment before its submission would let it fail.</summary>
    [Fact]
    public async Task AnExperiment_IsListedAsActiveAfterItsSubmissionIsStored()
    {
        var rows = new Order(new FileRecordStore(_folder.Path));
        await using var silo = await TestSilo.Start(_folder.Path, builder => builder.Services.AddSingleton<IRecordStore>(rows));
        using var submissions = new Submissions(
            silo.Resources, RunningServer.Options(_folder.Path), new(_folder.Path, TimeProvider.System), silo.Grains, TimeProvider.System,
            NullLogger<Submissions>.Instance);
        var yaml = Digits.Of("fedavg");
        using var files = submissions.Begin(yaml, []);

        var id = await submissions.Complete(files, CancellationToken.None);

        Assert.Equal(ExperimentPhase.Complete, (await silo.End(id)).Phase);
        Assert.Empty(rows.TooEarly);
    }

    [Fact]
    public async Task AModelThatCannotBeStored_IsRefusedWithItsSize()
    {
        await using var silo = await TestSilo.Start(_folder.Path);
        using var submissions = new Submissions(
            silo.Resources, RunningServer.Options(_folder.Path), new(_folder.Path, TimeProvider.System), silo.Grains, TimeProvider.System,
            NullLogger<Submissions>.Instance);
        using var files = submissions.Begin(Digits.Of("fedavg").Replace("[16]", "[25000, 25000]", StringComparison.Ordinal), []);

        var refused = await Assert.ThrowsAsync<InputException>(() => submissions.Complete(files, CancellationToken.None));

        Assert.Contains("parameters, the model of fedavg needs 2.5 GB", refused.Message);
        Assert.Empty(silo.Store.All());
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task ATextThatAnEarlierReleaseWrote_KeepsTheValuesThatItOmits(bool lacksVersion, bool isUnbiased)
    {
        // This is how 0.4 writes `unbiased: false`.
        const string Text = """
            rounds: 1
            data: { source: digits, clients: 2 }
            model: { kind: linear }
            local: { steps: 1, batch_size: 8, learning_rate: 0.1, clip_norm: null }
            algorithm: { name: fedavg }
            compression: { up: { kind: rand_k, fraction: 0.5, error_feedback: false } }
            federation: { max_update_norm: null }
            output: { checkpoint_seconds: 2 }
            """;
        await using var silo = await TestSilo.Start(_folder.Path);
        using var submissions = new Submissions(
            silo.Resources, RunningServer.Options(_folder.Path), new(_folder.Path, TimeProvider.System), silo.Grains, TimeProvider.System,
            NullLogger<Submissions>.Instance);
        using var files = submissions.Begin(Text, []);
        files.LacksVersion = lacksVersion;

        var id = await submissions.Complete(files, CancellationToken.None);

        var local = ExperimentFile.Parse(Text, "a.yaml", [$"compression.up.unbiased={(isUnbiased ? "true" : "false")}"]);
        Assert.Equal(ExperimentPhase.Complete, (await silo.End(id)).Phase);
        Assert.Equal(local.Compression.Up.Options["unbiased"], (await silo.Resources.LoadAsync(id)).Setup.Experiment.Compression.Up.Options["unbiased"]);
    }

    private sealed class Order(IRecordStore rows) : ForwardingRows(rows)
    {
        public List<RecordKey> TooEarly { get; } = [];

        public override void Write(RecordKey key, ReadOnlySpan<byte> value)
        {
            if (key.Table is Table.Active or Table.Status && Read(new(key.Experiment, Table.Submission)) is null)
                TooEarly.Add(key);
            base.Write(key, value);
        }
    }
}
