namespace Starling.Algorithms.Compression;

/// <summary>An encoding whose bytes also hold padding, which is not part of the vector. Decoding returns the vector's own bits.</summary>
internal interface IPaddedEncoding : IEncoding
{
    /// <summary>Fills the padding as if it had read the bytes that another encoding of its type writes.</summary>
    void TakePadding(IEncoding sender);
}
