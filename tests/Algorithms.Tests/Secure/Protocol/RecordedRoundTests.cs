using System.Text.Json.Nodes;
using Starling.Algorithms.Secure;
using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

/// <summary>Two rounds that an independent program wrote down, message by message.</summary>
public sealed class RecordedRoundTests
{
    [Theory]
    [InlineData("full")]
    [InlineData("ring")]
    public void EveryOrderEveryReplyAndTheSum_AreAsRecorded(string name)
    {
        var round = JsonNode.Parse(SourceTree.Read($"tests/golden/data/secure-rounds/{name}.json"))!;
        var recorded = round["clients"]!.AsArray().ToDictionary(client => (int)client!["client"]!, client => client!);
        var terms = TermsOf(round);
        var clients = recorded.ToDictionary(client => client.Key, client => new SecureClient(terms, client.Key, 3, SecretsOf(client.Value)));
        Assert.All(clients, client => Assert.Equal((string?)recorded[client.Key]["keys"], Hex(client.Value.Keys)));

        var roster = new Roster(terms, [.. RingOf(recorded).Select(id => new KeyEntry(id, clients[id].Keys))]);
        Assert.Equal(((string?)round["session"], (int)round["settings"]!["threshold"]!), (Hex(roster.Session.Hash), roster.Threshold));
        var shares = new SealedShares(roster, Phase("share", "shares", roster.Clients, roster.Order, (id, order) => clients[id].Share(order)));
        var masked = Phase("mask", "masked", shares.Clients, shares.Order, (id, order) => clients[id].Mask(order, () => Integers(recorded[id])));
        var unmasking = new Unmasking(shares, masked.Keys);
        var replies = Phase("unmask", "unmask", unmasking.Clients, unmasking.Order, (id, order) => clients[id].Unmask(order));
        var sum = new byte[terms.Layout.Length];
        foreach (var update in masked.Values)
            terms.Layout.Add(sum, update);

        Assert.True(shares.AreEnough && unmasking.IsPossible && unmasking.CanJoin(replies.ContainsKey));
        Assert.Empty(unmasking.Unmask(sum, replies));
        Assert.Equal(Numbers(round["sum"]!["clients"]), unmasking.Clients.Select(id => (long)id));
        var (numbers, elements) = terms.Layout.Decode(sum);
        Assert.Equal(Numbers(round["sum"]!["integers"]), numbers.Concat(elements.Select(element => (long)element)));

        Dictionary<int, byte[]> Phase(string phase, string reply, int[] asked, Func<int, byte[]> order, Func<int, byte[], byte[]> answer)
        {
            Assert.All(asked, id => Assert.Equal((string?)recorded[id]["orders"]![phase], Hex(order(id))));
            var given = asked.Where(id => (string?)recorded[id]["gone"] != phase).ToDictionary(id => id, id => answer(id, order(id)));
            Assert.All(given, one => Assert.Equal((string?)recorded[one.Key][reply], Hex(one.Value)));
            return given;
        }

        byte[] Integers(JsonNode client) =>
            terms.Layout.Encode(Numbers(client["integers"]).AsSpan(0, 2), [.. Numbers(client["integers"]).Skip(2).Select(element => (int)element)]);
    }

    private static SecureTerms TermsOf(JsonNode round)
    {
        var s = round["settings"]!;
        var layout = new IntegerLayout(1, 1, round["sum"]!["delta"]!.AsArray().Count, (int)s["bits"]!);
        var isWhole = (int)s["degree"]! == round["clients"]!.AsArray().Count - 1;
        return new((string)s["experiment"]!, (int)s["round"]!, (int)s["attempt"]!, Convert.FromHexString((string)s["model"]!), (int)s["exponent"]!, layout)
        {
            MostNeighbours = isWhole ? 150 : (int)s["degree"]!,
        };
    }

    private static DrawSecret SecretsOf(JsonNode client)
    {
        var (own, coefficients) = (client["secrets"]!, client["coefficients"]);
        var queue = new Queue<JsonNode?>(
            [own["channel"], own["mask"], own["seed"], .. coefficients?["seed"]?.AsArray() ?? [], .. coefficients?["mask"]?.AsArray() ?? []]);
        return into => Convert.FromHexString((string)queue.Dequeue()!).CopyTo(into);
    }

    // The file has the neighbours, not the ring: next to a client sits one who has most of them in common with it.
    private static List<int> RingOf(Dictionary<int, JsonNode> recorded)
    {
        var holders = recorded.ToDictionary(client => client.Key, client => Numbers(client.Value["neighbours"]).Append(client.Key));
        List<int> ring = [recorded.Keys.First()];
        while (ring.Count < recorded.Count)
            ring.Add(recorded.Keys.Except(ring).MaxBy(id => holders[id].Intersect(holders[ring[^1]]).Count()));
        return ring;
    }

    private static long[] Numbers(JsonNode? list) => [.. list!.AsArray().Select(number => (long)number!)];

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);
}
