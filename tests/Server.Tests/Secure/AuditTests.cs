using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Starling.Algorithms.Secure.Protocol;
using Xunit;
using Kind = Starling.Protos.V1.Order.Types.Kind;

namespace Starling.Server.Tests.Secure;

/// <summary>A round whose secrets the test knows, and where it does not find them. Client 0 falls silent in MASK.</summary>
[Slow]
public sealed class AuditTests
{
    private const int Clients = 5;
    private readonly ConcurrentDictionary<int, ConcurrentQueue<byte[]>> _drawn = [];
    private readonly ConcurrentQueue<string> _told = [];

    [Long]
    [Fact(Timeout = 180_000)]
    public async Task NoSecretAndNoUpdate_IsInALogAFileOrTheServersMemory()
    {
        await using var run = new SecureRun(Clients, rounds: 1) { IsServerAProcess = true, Request = Known };
        var during = new List<(string Name, byte[] Bytes)>();
        run.Tap.Passes = async message =>
        {
            if (message.Client == 0 && message.IsReply(1, Kind.Mask) && run.IsFirst("killed"))
            {
                await run.Restart(0);
                return false;
            }

            // The server deletes reply files and the stored sum when the experiment is over.
            if (message.Client == 1 && message.IsReply(1, Kind.Unmask))
            {
                await Wait.Until(() => run.Tap.Seen.Count(seen => seen.Down?.Accepted is not null) == Clients - 2, "the others have given shares");
                during.AddRange(Files(run.Folder["server"]));
            }

            return true;
        };

        // A client keeps its steps and downloads in a directory that it did not create, so they can still be searched at the end.
        for (var client = 0; client < Clients; client++)
            Directory.CreateDirectory(run.Folder[$"states/secure-{client}"]);
        await run.Run();

        // An idle server soon collects its garbage, which the search of its memory must still see.
        Testing.Tool.Run("/", "kill", "-STOP", $"{run.Server.Process.Id}");

        var secrets = _drawn.Values.SelectMany(drawn => drawn).ToArray();
        var shares = run.Tap.Seen.Where(seen => seen.Is(1, Kind.Unmask) && seen.Up?.Chunk is not null).SelectMany(seen => seen.Up!.Chunk.Data.Chunk(32)).ToArray();
        var updates = Enumerable.Range(0, Clients)
            .Select(client => KeptStep.Decode(File.ReadAllBytes(run.Folder[$"states/secure-{client}/1-0-local.step"]))!.Message[^64..]).ToArray();
        (string Name, byte[] Bytes)[] ofServer = [.. during, .. Files(run.Folder["server"]), ("log", Encoding.UTF8.GetBytes($"{run.Server.Output}"))];
        (string Name, byte[] Bytes)[] ofClients = [.. Files(run.Folder["states"]), ("terminal", Encoding.UTF8.GetBytes(string.Join('\n', _told)))];
        var wire = run.Tap.Seen.SelectMany(seen => Google.Protobuf.MessageExtensions.ToByteArray(seen.Up ?? (Google.Protobuf.IMessage)seen.Down!)).ToArray();

        Assert.Equal((Clients * 9, (Clients - 1) * Clients), (secrets.Length, shares.Length));
        Assert.Equal(Clients - 1, during.Count(file => file.Name.EndsWith("-Mask-0.part", StringComparison.Ordinal)));
        Assert.Empty(Found([.. secrets, .. shares, .. updates], ofServer));
        Assert.Empty(Found([.. secrets, .. shares], ofClients));
        Assert.Empty(Found([.. secrets, .. updates], [("wire", wire)]));
        Assert.Equal(Clients, Found(updates, ofClients).Count());
        if (OperatingSystem.IsLinux())
            AssertMemory(run, updates, shares);
    }

    private static IEnumerable<(string Name, byte[] Bytes)> Files(string folder) =>
        Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Where(path => !path.EndsWith("lock", StringComparison.Ordinal)).Select(path => (path, File.ReadAllBytes(path)));

    // As bytes in both orders, in hex, and in base64 at each of its three alignments.
    private static IEnumerable<string> Found(byte[][] secrets, (string Name, byte[] Bytes)[] places) =>
        from secret in secrets
        let texts = (string[])
            [Convert.ToHexString(secret), Convert.ToHexStringLower(secret), .. Enumerable.Range(0, 3).Select(skip => Convert.ToBase64String(secret, skip, 27))]
        from form in texts.Select(Encoding.ASCII.GetBytes).Append(secret).Append([.. secret.Reverse()])
        from place in places
        where place.Bytes.AsSpan().IndexOf(form) >= 0
        select place.Name;

    // The server may know b of who is in the sum and s of who is not, and erases these too. That shares are found shows that the search works.
    private void AssertMemory(SecureRun run, byte[][] updates, byte[][] shares)
    {
        byte[][] never = [.. updates, .. _drawn.Values.SelectMany(drawn => drawn.Take(3)).Except([_drawn[0].ElementAt(1)])];
        var (id, hasShares) = (run.Server.Process.Id, false);
        using var memory = File.OpenHandle($"/proc/{id}/mem");
        foreach (var line in File.ReadAllLines($"/proc/{id}/maps").Where(line => line.Contains(" rw-p ")))
        {
            var range = Array.ConvertAll(line[..line.IndexOf(' ')].Split('-'), text => long.Parse(text, NumberStyles.HexNumber));
            var bytes = new byte[range[1] - range[0]];
            try
            {
                RandomAccess.Read(memory, bytes, range[0]);
            }
            catch (IOException)
            {
                // It was given back meanwhile.
            }

            Assert.DoesNotContain(never, secret => bytes.AsSpan().IndexOf(secret) >= 0);
            hasShares |= bytes.AsSpan().IndexOf(shares[0]) >= 0;
        }

        Assert.True(hasShares);
    }

    private JoinRequest Known(JoinRequest request) => request with
    {
        Report = _told.Enqueue,
        Draw = into =>
        {
            SystemSecrets.Draw(into);
            _drawn.GetOrAdd(request.Client, _ => []).Enqueue(into.ToArray());
        },
    };
}
