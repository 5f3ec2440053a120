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
