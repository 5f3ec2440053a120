namespace Starling.Server.Secure;

/// <summary>An external client that has given keys in an attempt at a round, and what has become of it. Nothing here is secret.</summary>
/// <param name="Samples">Number of its samples n_i.</param>
/// <param name="Least">Its update may be in sums of at least so many clients; 0: as the experiment says.</param>
/// <param name="IsForeign">Whether its kernel signature is another than the server's.</param>
/// <param name="Keys">Its public keys.</param>
internal sealed record SecureMember(int Client, int Samples, int Least, bool IsForeign, byte[] Keys)
{
    /// <summary>Bytes of its replies so far.</summary>
    public long BytesUp { get; set; }

    /// <summary>Bytes of its orders so far, the broadcast among them.</summary>
    public long BytesDown { get; set; }

    /// <summary>Why it takes no further part; null while it does.</summary>
    public string? Silence { get; set; }

    /// <summary>The seat of a client after its local work.</summary>
    public static SecureMember From(ClientResult result) =>
        new(result.Client, result.Samples, result.Secure!.Least, result.IsForeign, result.Secure.Content)
        {
            BytesUp = result.BytesUp,
            BytesDown = result.BytesDown,
        };

    /// <summary>Silences those who ask for a larger sum than the others would make with them.</summary>
    /// <returns>Who is left.</returns>
    public static SecureMember[] Willing(IEnumerable<SecureMember> seats)
    {
        SecureMember[] left = [.. seats.Where(seat => seat.Silence is null).OrderBy(seat => seat.Least)];
        var count = left.Length;
        for (; count > 0 && left[count - 1].Least > count; count--)
            left[count - 1].Silence = $"It requires secure aggregation over at least {left[count - 1].Least} clients; {count} remain.";
        return [.. left.Take(count).OrderBy(seat => seat.Client)];
    }
}
