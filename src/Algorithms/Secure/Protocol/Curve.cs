using System.Security.Cryptography;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>Key pairs on P-256. Public keys are points as SEC1 writes them: 4 ‖ x ‖ y.</summary>
internal static class Curve
{
    public const int PointBytes = 65;
    private const byte Uncompressed = 4;

    /// <param name="secret">A number from 1 to q − 1.</param>
    public static ECDiffieHellman Private(ReadOnlySpan<byte> secret)
    {
        var d = GC.AllocateArray<byte>(Scalar.Bytes, pinned: true);
        try
        {
            secret.CopyTo(d);
            return ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, D = d });
        }
        finally
        {
            CryptographicOperations.ZeroMemory(d);
        }
    }

    public static byte[] PointOf(ECDiffieHellman pair)
    {
        var point = pair.ExportParameters(includePrivateParameters: false).Q;
        return [Uncompressed, .. point.X!, .. point.Y!];
    }

    /// <summary>A public key; null where the bytes are no point of the curve.</summary>
    public static ECDiffieHellmanPublicKey? Public(ReadOnlySpan<byte> point)
    {
        if (point.Length != PointBytes || point[0] != Uncompressed)
            return null;
        try
        {
            var q = new ECPoint { X = point.Slice(1, Scalar.Bytes).ToArray(), Y = point[(1 + Scalar.Bytes)..].ToArray() };
            using var key = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = q });
            return key.PublicKey;
        }
        catch (Exception e) when (e is CryptographicException or PlatformNotSupportedException { InnerException: CryptographicException })
        {
            // The second is what Windows says of such a point.
            return null;
        }
    }

    public static bool IsPoint(ReadOnlySpan<byte> point)
    {
        using var key = Public(point);
        return key is not null;
    }
}
