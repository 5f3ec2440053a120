namespace Starling.Server.Execution;

/// <summary>
/// Aggregates the uploads of a block in ascending order of client ID. Uploads of external clients are read from their files one at a time,
/// and a large sum is itself written to a file, so memory use does not grow with the number of clients.
/// </summary>
internal sealed class BlockSums(LoadedExperiment experiment, SiloResources silo, IGrainFactory grains)
{
    /// <summary>Replaces the uploads in a block's result with their sum. Clients whose upload cannot be read count as failures.</summary>
    public async Task<BlockResult> Add(BlockResult block)
    {
        if (Array.TrueForAll(block.Results, result => result.Stored is null))
            return await Task.Run(() => Sum(block));
        return await silo.Uploads.RunAlone(() => Task.Run(() => Sum(block)));
    }

    /// <summary>Merges the sums of a round's blocks. Returns null if no block has one.</summary>
    /// <remarks>If those sums are in files, a subtotal that waits for others goes to a file too, so at most two are in memory.</remarks>
    public static object? Total(RunSetup setup, IEnumerable<BlockResult> blocks, ReplyFiles files)
    {
        var summed = blocks.Where(block => block.Sum is not null).OrderBy(block => block.Block).ToArray();
        PartialSum? merged = null;
        var tree = new SumTree(new Blocks(setup.Clients).Count, summed.Select(block => block.Block), (left, right) =>
            merged = new(setup.Federated.Sums, setup.Federated.Merge(Take(left), Take(right))));
        foreach (var block in summed)
        {
            merged = null;
            tree.Bring(block.Block, block.Sum!);
            if (block.Sum!.IsInFile && tree.Total is null)
                merged?.MoveTo(files.NewSum(block.At, $"to{block.Block}"));
        }

        return tree.Total is { } total ? Take(total) : null;

        object Take(object sum) => ((PartialSum)sum).Take(setup.Federated.Sums);
    }

    private async Task<BlockResult> Sum(BlockResult block)
    {
        // Under secure aggregation, external clients have sent only keys so far.
        var uploads = Array.FindAll(block.Results, result => result.Secure is null);
        var reduction = new Reduction(experiment.Setup, new(block.At.Round, Array.ConvertAll(uploads, result => result.Client)));
        foreach (var result in uploads)
        {
            var upload = result.Stored is { } stored ? await stored.ReadOrRepeat(grains, silo.Transfers) : result.Message!;
            reduction.Add(result.Client, result.Samples, upload.Buffer);
        }

        var sum = reduction.Total is { } total ? new PartialSum(experiment.Setup.Federated.Sums, total) : null;
        var areSumsLarge = Reduction.NeedsAscendingOrder(experiment.Setup, new Blocks(experiment.Setup.Clients).Count);
        if (experiment.IsLarge && (areSumsLarge || Array.Exists(uploads, result => result.Stored is not null)))
            sum?.MoveTo(silo.ReplyFiles.NewSum(block.At, $"{block.Block}"));
        return new(block.At, block.Block, sum, [.. block.Results.Select(result => result with { Message = null })], block.Failures);
    }
}
