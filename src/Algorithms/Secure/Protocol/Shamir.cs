namespace Starling.Algorithms.Secure.Protocol;

/// <summary>Shamir's sharing of secrets modulo the order of P-256. Client i holds the polynomial's value at i + 1.</summary>
internal static class Shamir
{
    /// <summary>Draws a polynomial of which any <paramref name="threshold"/> values tell the secret, and fewer nothing.</summary>
    /// <returns>Its coefficients, from x⁰ on.</returns>
    public static Secrets Polynomial(ReadOnlySpan<byte> secret, int threshold, DrawSecret draw)
    {
        var coefficients = new Secrets(threshold);
        secret.CopyTo(coefficients[0]);
        for (var i = 1; i < threshold; i++)
            draw(coefficients[i]);
        return coefficients;
    }

    /// <summary>Writes the share of a client, 32 bytes.</summary>
    public static void Share(Secrets polynomial, int holder, Span<byte> into)
    {
        var (x, y) = (PlaceOf(holder), default(Scalar));
        for (var i = polynomial.Count - 1; i >= 0; i--)
            y = (y * x) + Scalar.Read(polynomial[i]);
        y.Write(into);
    }

    /// <summary>Writes the secret, 32 bytes, by Lagrange's formula at 0.</summary>
    /// <param name="shares">Of different holders, as many as the threshold.</param>
    public static void Join(IReadOnlyList<(int Holder, ReadOnlyMemory<byte> Share)> shares, Span<byte> into)
    {
        // Πx_j · Σ y_i / (x_i Π(x_j − x_i)), kept as one fraction so that it takes one inverse.
        Scalar[] places = [.. shares.Select(share => PlaceOf(share.Holder))];
        var (all, above, below) = (Scalar.From(1), default(Scalar), Scalar.From(1));
        for (var i = 0; i < places.Length; i++)
        {
            var (divisor, minus) = (places[i], places[i] * Scalar.MinusOne);
            for (var j = 0; j < places.Length; j++)
                divisor = j == i ? divisor : divisor * (places[j] + minus);
            (all, above, below) = (all * places[i], (above * divisor) + (Scalar.Read(shares[i].Share.Span) * below), below * divisor);
        }

        (all * above * below.Inverse()).Write(into);
    }

    private static Scalar PlaceOf(int holder) => Scalar.From((uint)holder + 1);
}
