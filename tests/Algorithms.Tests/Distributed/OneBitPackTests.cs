namespace Starling.Algorithms.Tests.Distributed;

/// <summary>The fused passes of a worker, against the separate ones that the server and devices use.</summary>
public sealed class OneBitPackTests
{
    private const int Dim = 9001;
    private static readonly Segment[] _flat = [new(0, Dim, 0, 0)];
    private static readonly Segment[] _padded = [new(0, 4099, 5, 0), new(4099, 7, 57, 1), new(4106, Dim - 4106, 0, 2)];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void SumAndPack_HaveTheBitsOfSeparatePasses(bool isPadded)
    {
        using var scope = new VectorScope();
        var segments = isPadded ? _padded : _flat;
        float[] padding = isPadded ? [0.3f, -0.2f, 0] : [0];
        var (m, g, e) = (Draw(1), Draw(2), Draw(3));
        var separate = new Padded(Vector.Sum((0.9, m), (0.1, g), (1, e)), padding);

        var fused = OneBit.Sum((0.9, m), (0.1, g), new(e, padding), segments);

        AssertSamePacket(separate, fused, segments);
    }

    [Fact]
    public void AScaleThatRoundsToZero_SendsNoNegativeSign()
    {
        using var scope = new VectorScope();
        var tiny = Vector.Zeros(Dim);
        tiny.Writable[5] = -float.Epsilon;

        AssertSamePacket(new(tiny.Clone(), [0]), new(tiny, [0]), _flat);
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.NegativeInfinity)]
    public void APacketOfANumberThatIsNotFinite_IsNotFinite(float value)
    {
        using var scope = new VectorScope();
        var u = Draw(1);
        u.Writable[4100] = value;

        Assert.False(Packet.IsFinite(OneBit.Pack(new(u, [0, 0, 0]), _padded).Compressed));
    }

    [Fact]
    public void SharedNumbers_HaveTheFingerprintOfTheirBytes_AfterAnyPrefix()
    {
        using var scope = new VectorScope();
        var owner = (FlatStorage)Draw(1).Storage;
        foreach (var prefix in (byte[][])[[], [], [1], [1], [2], [.. new byte[256], 2], [1, .. new byte[255], 2], []])
        {
            var fingerprint = new Fingerprint();
            fingerprint.Append(prefix);

            FingerprintCache.Append((FlatStorage)new Vector(owner.Share()).Storage, fingerprint);

            Assert.Equal(Fingerprint.Of([.. prefix, .. owner.Bytes.Span]), fingerprint.Finish());
        }
    }

    private static void AssertSamePacket(Padded separate, Padded fused, Segment[] segments)
    {
        var compressed = OneBit.Compress(separate, segments);
        var expected = new Packet(compressed.Value, new OneBitEncoding(segments, compressed.Padding));
        var expectedError = OneBit.TakeError(separate, compressed, segments);

        var (packet, error) = OneBit.Pack(fused, segments);

        Assert.Equal(Encode(expected), Encode(packet));
        Assert.Equal(Array.ConvertAll(expectedError.Value.Values.ToArray(), BitConverter.SingleToInt32Bits),
            Array.ConvertAll(error.Value.Values.ToArray(), BitConverter.SingleToInt32Bits));
        Assert.Equal(expectedError.Padding, error.Padding);
        Assert.Equal(expected.Value.Values.ToArray(), packet.Value.Values.ToArray());
        Assert.True(Packet.IsFinite(packet));
    }

    private static byte[] Encode(Packet packet)
    {
        var bytes = new byte[packet.Size];
        packet.Write(bytes);
        return bytes;
    }

    private static Vector Draw(ulong seed)
    {
        var random = new RandomKey(seed).Stream(Purpose.Synthetic);
        var vector = Vector.Zeros(Dim);
        foreach (ref var value in vector.Writable)
            value = (float)(random.NextDouble() - 0.5);
        return vector;
    }
}
