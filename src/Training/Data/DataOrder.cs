namespace Starling.Training.Data;

/// <summary>The key <c>data.order</c>, which decides which client gets which shard of the partition.</summary>
internal static class DataOrder
{
    public const string Random = "random";

    public static Option Key { get; } = new(
        "order", OptionKind.Word,
        "Which client gets which shard of the partition: client i gets shard i (index), or the shards are shuffled by the seed (random).")
    {
        Words = ["index", Random],
        IsLater = true,
        DefaultText = "`index`, with a warning if the data and another key both go by the client's index",
    };

    /// <summary>Returns the key's value, or null if it is not set. A plug-in's source keeps its own option of the same name.</summary>
    public static string? Find(Kind source, OptionValues options) =>
        source.Options.Any(option => option.Name == Key.Name) ? null : options.TextOrNull(Key.Name);

    /// <summary>Returns the partition with its shards in an order that is drawn from the seed.</summary>
    /// <param name="hasFixedClients">See <see cref="FederatedData.HasFixedClients"/>.</param>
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
