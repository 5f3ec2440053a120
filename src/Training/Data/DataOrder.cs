namespace Starling.Training.Data;

/// <summary>The key <c>data.order</c>, which decides which client gets which shard of the partition.</summary>
internal static class DataOrder
{
    public const string Index = "index", Random = "random";

    public static Option Key { get; } = new(
        "order", OptionKind.Word,
        "Which client gets which shard of the partition: client i gets shard i (index), or the shards are shuffled by the seed (random).")
    {
        Words = [Index, Random],
        IsLater = true,
        DefaultText = "`random` where the data would follow from the client's index, and otherwise `index`",
    };

    /// <summary>Returns the key's value, or null if it is not set. A plug-in's own option of that name means something else.</summary>
    public static string? Find(Kind source, OptionValues options) =>
        source.Options.Any(option => option.Name == Key.Name) ? Index : options.TextOrNull(Key.Name);

    /// <summary>Returns the partition with its shards in an order that is drawn from the seed.</summary>
    /// <param name="hasFixedClients">Whether the files give the clients names or further samples.</param>
    /// <exception cref="InputException">The clients are fixed.</exception>
    public static ClientPartition Shuffle(ClientPartition partition, bool hasFixedClients, RandomKey key)
    {
        if (hasFixedClients)
        {
            throw new InputException(
                "data.order: random cannot move the samples of clients that have names, or their own test or upper-level samples; "
                + "remove this key.");
        }

        return partition.Reorder(key.Stream(Purpose.DataOrder).NextPermutation(partition.Clients));
    }
}
