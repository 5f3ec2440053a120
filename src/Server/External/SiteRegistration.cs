using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>Records what an external client says about its samples when it is ready.</summary>
internal static class SiteRegistration
{
    private const int KeyedHashBytes = 40;

    /// <exception cref="RpcException">A hash is malformed, the columns differ, or the client must not evaluate.</exception>
    public static void Register(Slot slot, Ready ready, ExperimentStore store)
    {
        // Sites evaluate a model before its commit. After a crash, they would get it again with other noise, which ε does not cover.
        if (ready.Evaluates && slot.Setup.Privacy is { HasSecretNoise: true } privacy && privacy.After(1) is not null)
        {
            throw Incoming.Refusal(
                "This experiment reports an epsilon, which does not cover evaluations at sites; join without test data.");
        }

        var round = store.RoundsFinished(slot.Experiment.Id) + 1;
        var data = new ManifestSiteData(round, slot.Name, (int)ready.Samples, ReadHash(ready.TrainHash), ReadHash(ready.TestHash));
        var earlier = slot.Experiment.Sites.FindSite(slot.Client);

        // A stored run continues with a site that it has admitted with other columns.
        if (earlier?.ColumnNote is null)
            CheckColumns(slot, ready);
        var site = new JoinedSite(slot.Name, data.Samples, slot.Setup.Experiment.Federation.ShareModel)
        {
            Data = SiteChanges.Append(earlier?.ListData() ?? [], data),
            ColumnNote = earlier?.ColumnNote,
        };
        slot.Experiment.Sites.AddSite(slot.Client, site, ready.Evaluates);
    }

    private static string? ReadHash(ByteString hash) => hash.Length switch
    {
        0 => null,
        KeyedHashBytes => Convert.ToHexStringLower(hash.Span),
        _ => throw Incoming.Violation($"Ready.train_hash and Ready.test_hash must have 0 or {KeyedHashBytes} bytes."),
    };

    private static void CheckColumns(Slot slot, Ready ready)
    {
        const int half = BlobLimits.HashBytes;
        if (ready.HasOtherColumns)
            throw Incoming.Refusal("Your table has none of the experiment's columns; rename its columns.");
        var hashes = ready.ColumnHashes.Span;
        if (hashes.IsEmpty)
            return;
        if (hashes.Length != 2 * half)
            throw Incoming.Violation($"Ready.column_hashes must have 0 or {2 * half} bytes.");
        var own = new Storage.SiteColumns(slot.Client, Convert.ToHexString(hashes[..half]), Convert.ToHexString(hashes[half..]));
        var first = slot.Experiment.Sites.AddColumns(own);
        if (first.Names != own.Names)
            throw Incoming.Refusal($"Client {first.Client} joined with other column names; use its names, in its order.");
        if (first.Order != own.Order)
        {
            throw Incoming.Refusal(
                $"Client {first.Client} joined with the same columns in another order; use that order, or have the columns listed in the "
                + "experiment's data.columns, so that they are matched by name.");
        }
    }
}
