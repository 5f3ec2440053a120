namespace Starling.Algorithms.Compression;

/// <summary>A compressor C, which defines both the lossy approximation of a vector and its wire encoding.</summary>
public interface ICompressor
{
    /// <summary>Compresses a vector and returns C(u) as a packet.</summary>
    /// <param name="u">The vector, shape (d).</param>
    /// <param name="key">The sender's random key, which the receiver also knows.</param>
    Packet Pack(Vector u, RandomKey key);

    /// <summary>Returns the encoding with which a received C(u) is decoded.</summary>
    /// <param name="dim">Number of elements d.</param>
    /// <param name="key">The sender's random key.</param>
    IEncoding Encoding(int dim, RandomKey key);

    /// <summary>Decodes a received packet.</summary>
    /// <param name="packet">The packet as received.</param>
    /// <param name="like">A vector with the model's length and device.</param>
    /// <param name="key">The sender's random key.</param>
    Vector Open(Packet packet, Vector like, RandomKey key) => packet.Open(Encoding(like.Length, key), like).Value;

    /// <summary>
    /// Returns the contraction factor: the largest δ in [0, 1] for which E‖C(u) − u‖² ≤ (1 − δ)‖u‖² is guaranteed, or 0 if there is no
    /// guarantee.
    /// </summary>
    /// <param name="dim">Number of elements d.</param>
    double Contraction(int dim);
}

/// <summary>The wire encoding of a compressed vector. The bytes must contain everything that the receiver does not already know.</summary>
public interface IEncoding
{
    /// <summary>Length of the encoded vector in bytes.</summary>
    /// <param name="dim">Number of elements d.</param>
    int Size(int dim);

    /// <summary>Writes a compressed vector.</summary>
    /// <param name="value">The compressed vector C(u), shape (d), in host memory.</param>
    /// <param name="into">Receives exactly <see cref="Size"/> bytes.</param>
    void Write(ReadOnlySpan<float> value, Span<byte> into);

    /// <summary>Decodes the output of <see cref="Write"/> into a bit-identical vector.</summary>
    /// <param name="from">Exactly <see cref="Size"/> untrusted bytes.</param>
    /// <param name="value">Receives the vector, shape (d).</param>
    /// <exception cref="Errors.CodecException">The bytes are not valid in this encoding.</exception>
    void Read(ReadOnlySpan<byte> from, Span<float> value);
}
