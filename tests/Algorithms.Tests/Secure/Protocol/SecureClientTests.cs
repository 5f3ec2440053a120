using System.Security.Cryptography;
using Starling.Algorithms.Secure.Protocol;

namespace Starling.Algorithms.Tests.Secure.Protocol;

/// <summary>One client of ten before a server that breaks the rules. The last client gives no shares.</summary>
public sealed class SecureClientTests
{
    private static readonly Dictionary<string, (Action<Scene> Order, string Why)> _faults = new()
    {
        ["both shares of one client, by a second UNMASK"] = (s => s.Unmasked().Unmask(Words(s.Ids[1])), "a second time"),
        ["silent, who gave no shares"] = (s => s.Masked().Unmask(Words(s.Ids[9])), "never sent shares"),
        ["silent, the client itself"] = (s => s.Masked().Unmask(Words(s.Ids[0])), "not one of its neighbours"),
        ["silent, a stranger"] = (s => s.Masked().Unmask(Words(999)), "not one of its neighbours"),
        ["silent, twice"] = (s => s.Masked().Unmask(Words(s.Ids[1], s.Ids[1])), "twice"),
        ["too many silent"] = (s => s.Masked().Unmask(Words(s.Ids[1..4])), "6 clients would be in the aggregate"),
        ["half a client silent"] = (s => s.Masked().Unmask([1, 0]), "not a valid list"),
        ["a second SHARE with another roster"] = (s => s.Shared().Share(Scene.OrderOf(s.Entries[..9])), "a second time"),
        ["a second MASK with fewer shares"] = (s => s.Masked().Mask(s.MaskOrder[84..], s.Update), "a second time"),
        ["MASK before SHARE"] = (s => s.Client.Mask([], s.Update), "requested out of order"),
        ["UNMASK before SHARE"] = (s => s.Client.Unmask([]), "requested out of order"),
        ["UNMASK before MASK"] = (s => s.Shared().Unmask([]), "requested out of order"),
        ["shares swapped"] = (s => s.Mask(order => [.. order[..4], .. order[88..168], .. order[84..88], .. order[4..84], .. order[168..]]), "of 2 neighbours"),
        ["shares damaged"] = (s => s.Mask(order => [.. order[..^1], (byte)(order[^1] ^ 1)]), "of 1 neighbours"),
        ["its own shares sent back"] = (s => s.Mask(order => [.. order[..4], .. s.Shares.Replies[s.Ids[0]][32..112], .. order[84..]]), "of 1 neighbours"),
        ["shares twice"] = (s => s.Mask(order => [.. order[..84], .. order]), "twice"),
        ["too few shares"] = (s => s.Mask(order => order[(3 * 84)..]), "6 clients sent shares"),
        ["shares of another round"] = (s => s.Beside(s.Terms with { Round = 2 }), "cannot be decrypted"),
        ["shares of another attempt"] = (s => s.Beside(s.Terms with { Attempt = 2 }), "cannot be decrypted"),
        ["shares of another model"] = (s => s.Beside(s.Terms with { Model = new byte[32] }), "cannot be decrypted"),
        ["keys doubled"] = (s => s.Share(e => e[2] = e[2] with { Keys = e[1].Keys }), "a duplicate key"),
        ["one key for both uses"] = (s => s.Share(e => e[2] = e[2] with { Keys = [.. e[2].Mask, .. e[2].Mask] }), "a duplicate key"),
        ["keys not its own"] = (s => s.Share(e => (e[0], e[1]) = (e[0] with { Keys = e[1].Keys }, e[1] with { Keys = e[0].Keys })), "keys that this client sent"),
        ["a key beside the curve"] = (s => s.Share(e => e[2] = e[2] with { Keys = [4, .. new byte[63], 1, .. e[2].Mask] }), "not a point on the curve"),
        ["a client twice"] = (s => s.Share(e => e[2] = e[2] with { Client = e[1].Client }), "list of clients has a duplicate"),
        ["a roster without it"] = (s => s.Client.Share(Scene.OrderOf(s.Entries[1..])), "keys that this client sent"),
        ["a roster of other keys"] = (s => s.Client.Share(ShareRequest.Write(10, new byte[32], s.Entries)), "does not match the hash"),
        ["fewer keys than clients"] = (s => s.Client.Share(ShareRequest.Write(200, new byte[32], s.Entries)), "keys of 151"),
        ["too few clients"] = (s => s.Client.Share(Scene.OrderOf(s.Entries[..2])), "has 2 clients"),
        ["too many clients"] = (s => s.Client.Share(ShareRequest.Write(4097, new byte[32], s.Entries)), "has 4097 clients"),
        ["nothing"] = (s => s.Client.Share([]), "has 0 clients"),
    };

    public static TheoryData<string> Faults => [.. _faults.Keys];

    [Theory]
    [MemberData(nameof(Faults))]
    public void WrongOrder_IsRefused_AndTheClientAnswersNothingMore(string fault)
    {
        var scene = new Scene(new(10));

        var refusal = Assert.Throws<RequestRejectedException>(() => _faults[fault].Order(scene));

        Assert.Contains(_faults[fault].Why, refusal.Message);
        Assert.Contains("erased its secrets", Assert.Throws<RequestRejectedException>(() => scene.Client.Share(Scene.OrderOf(scene.Entries))).Message);
        Assert.Equal(scene.HasMasked ? 1 : 0, scene.Updates);
    }

    [Fact]
    public void SameOrderAgain_GetsTheSameBytes_AndTheUpdateIsMaskedOnce()
    {
        var scene = new Scene(new(10));
        var masked = scene.Shared().Mask(scene.MaskOrder, scene.Update).ToArray();
        var opened = scene.Client.Unmask([]).ToArray();

        Assert.Equal(scene.Shares.Replies[scene.Ids[0]], scene.Client.Share(Scene.OrderOf(scene.Entries)));
        Assert.Equal(masked, scene.Client.Mask(scene.MaskOrder, scene.Update));
        Assert.Equal(opened, scene.Client.Unmask([]));
        Assert.Equal(1, scene.Updates);
    }

    [Fact]
    public void ClientThatAsksForMore_RefusesInEveryPhaseWhereItSeesFewer()
    {
        Assert.Contains("requires 11", Assert.Throws<RequestRejectedException>(() => new Scene(new(10, least: 11)).Shared()).Message);
        Assert.Contains("9 clients sent shares", Assert.Throws<RequestRejectedException>(() => new Scene(new(10, least: 10)).Masked()).Message);
        var scene = new Scene(new(10, least: 9));
        Assert.Contains("8 clients would be", Assert.Throws<RequestRejectedException>(() => scene.Masked().Unmask(Words(scene.Ids[1]))).Message);
    }

    [Fact]
    public void SharesThatDoNotOpen_AreNamed()
    {
        var scene = new Scene(new(10));

        var refusal = Assert.Throws<RequestRejectedException>(() => scene.Mask(order => [.. order[..^1], (byte)~order[^1]]));

        Assert.Equal([scene.Ids[8]], refusal.Unopened);
    }

    [Fact]
    public void ConstantUpdate_IsMaskedWithoutRepetition()
    {
        var table = new Table(3, elements: 50_000);
        var shares = table.Share();

        var blocks = table.Ids.SelectMany(id => table.Clients[id].Mask(shares.Order(id), () => new byte[table.Terms.Layout.Length]).Chunk(8))
            .Select(Convert.ToHexString).ToArray();

        Assert.Equal(blocks.Length, blocks.Distinct().Count());
    }

    [Fact]
    public void AfterItsLastReply_NoSecretIsLeftInTheClient()
    {
        var scene = new Scene(new(10));
        var held = typeof(SecureClient).GetFields(System.Reflection.BindingFlags.NonPublic | System.Reflection.BindingFlags.Instance)
            .Select(field => field.GetValue(scene.Shared())).OfType<Secrets>().ToArray();
        Assert.Equal([false, false, false], held.Select(IsErased));

        scene.Unmasked();

        Assert.Equal([true, true, true], held.Select(IsErased));

        static bool IsErased(Secrets secrets) => Enumerable.Range(0, secrets.Count).All(i => !secrets[i].ContainsAnyExcept((byte)0));
    }

    private static byte[] Words(params int[] clients) => Session.Words(clients);

    private sealed class Scene(Table table)
    {
        public SecureClient Client => table.Clients[Ids[0]];

        public int[] Ids => table.Ids;

        public SecureTerms Terms => table.Terms;

        public KeyEntry[] Entries => [.. Ids.Select(table.Roster.EntryOf)];

        public SealedShares Shares => field ??= table.Share(Ids[9]);

        public byte[] MaskOrder => Shares.Order(Ids[0]);

        public int Updates { get; private set; }

        public bool HasMasked { get; private set; }

        public static byte[] OrderOf(KeyEntry[] entries) => ShareRequest.Write(entries.Length, SHA256.HashData(KeyEntry.Encode(entries)), entries);

        public byte[] Update()
        {
            Updates++;
            return new byte[Terms.Layout.Length];
        }

        public void Share(Action<KeyEntry[]> change)
        {
            var entries = Entries;
            change(entries);
            Client.Share(OrderOf(entries));
        }

        public void Mask(Func<byte[], byte[]> change) => Shared().Mask(change(MaskOrder), Update);

        // Its neighbours were told something else.
        public void Beside(SecureTerms other)
        {
            var clients = Ids[1..].ToDictionary(id => id, id => new SecureClient(other, id, 3, table.Draw));
            clients[Ids[0]] = Client;
            var roster = new Roster(Terms, [.. clients.Select(client => new KeyEntry(client.Key, client.Value.Keys))]);
            var shares = new SealedShares(roster, clients.ToDictionary(client => client.Key, client => client.Value.Share(roster.Order(client.Key))));
            Client.Mask(shares.Order(Ids[0]), Update);
        }

        public SecureClient Shared()
        {
            _ = Shares;
            return Client;
        }

        public SecureClient Masked()
        {
            Client.Mask(MaskOrder, Update);
            HasMasked = true;
            return Client;
        }

        public SecureClient Unmasked()
        {
            Masked().Unmask([]);
            return Client;
        }
    }
}
