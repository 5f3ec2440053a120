using System.Security.Cryptography;
using System.Text;

namespace Starling.Algorithms.Secure.Protocol;

/// <summary>The hash of all that clients must agree on, and the keys that are derived with it: who disagrees cannot open a share.</summary>
internal sealed class Session
{
    /// <summary>Length of a sealed pair of shares.</summary>
    public const int SealedBytes = (2 * Scalar.Bytes) + TagBytes;

    private const int TagBytes = 16;
    private readonly byte[] _salt;

    /// <param name="clients">Number of clients n who gave keys.</param>
    /// <param name="roster">SHA-256 of their entries.</param>
    public Session(SecureTerms terms, int clients, ReadOnlySpan<byte> roster)
    {
        var name = Encoding.UTF8.GetBytes(terms.Experiment);
        _salt = SHA256.HashData(
        [
            .. "starling-secagg-1"u8, .. Words(name.Length), .. name,
            .. Words(terms.Round, terms.Attempt, clients, terms.Threshold(clients), terms.Layout.Bits, terms.Exponent),
            .. terms.Model, .. roster,
        ]);
    }

    /// <summary>The hash; it is public.</summary>
    public ReadOnlySpan<byte> Hash => _salt;

    // Each key seals one message.
    private static ReadOnlySpan<byte> Nonce => [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0];

    /// <summary>Numbers of 32 bits, little-endian.</summary>
    public static byte[] Words(params ReadOnlySpan<int> numbers) => MemoryMarshal.AsBytes(numbers).ToArray();

    /// <summary>The hash by which the server knows a seed b_u that it has joined.</summary>
    public byte[] Commitment(ReadOnlySpan<byte> seed)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(_salt);
        hash.AppendData(seed);
        return hash.GetHashAndReset();
    }

    /// <summary>Writes the key of a client's own mask.</summary>
    public void OwnMask(ReadOnlySpan<byte> seed, int client, Span<byte> into) => Derive(seed, [.. "own"u8, .. Words(client)], into);

    /// <summary>Writes the key of the mask between two clients, from the private key of one and the public key of the other.</summary>
    public void PairMask(ECDiffieHellman own, ECDiffieHellmanPublicKey other, (int, int) clients, Span<byte> into)
    {
        var (u, v) = clients;
        var agreed = own.DeriveRawSecretAgreement(other);
        Derive(agreed, [.. "mask"u8, .. Words(Math.Min(u, v), Math.Max(u, v))], into);
        CryptographicOperations.ZeroMemory(agreed);
    }

    /// <summary>Writes the keys of the shares between two clients: of those to the other, then of those from it.</summary>
    public void ShareKeys(ECDiffieHellman own, ECDiffieHellmanPublicKey other, (int Own, int Other) clients, Span<byte> into)
    {
        var agreed = own.DeriveRawSecretAgreement(other);
        Derive(agreed, [.. "share"u8, .. Words(clients.Own, clients.Other)], into[..Scalar.Bytes]);
        Derive(agreed, [.. "share"u8, .. Words(clients.Other, clients.Own)], into[Scalar.Bytes..]);
        CryptographicOperations.ZeroMemory(agreed);
    }

    /// <summary>Writes <see cref="SealedBytes"/> bytes.</summary>
    public static void Seal(ReadOnlySpan<byte> key, ReadOnlySpan<byte> shares, Span<byte> into)
    {
        using var cipher = new AesGcm(key, TagBytes);
        cipher.Encrypt(Nonce, shares, into[..shares.Length], into.Slice(shares.Length, TagBytes));
    }

    /// <returns>False where the bytes were not sealed with this key.</returns>
    public static bool TryOpen(ReadOnlySpan<byte> key, ReadOnlySpan<byte> sealedShares, Span<byte> into)
    {
        using var cipher = new AesGcm(key, TagBytes);
        try
        {
            cipher.Decrypt(Nonce, sealedShares[..^TagBytes], sealedShares[^TagBytes..], into);
            return true;
        }
        catch (AuthenticationTagMismatchException)
        {
            return false;
        }
    }

    private void Derive(ReadOnlySpan<byte> secret, ReadOnlySpan<byte> info, Span<byte> into) =>
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret, into, _salt, info);
}
