namespace Starling.Algorithms.Tests.Codec;

public sealed class TensorListCodecTests
{
    private static readonly Codec<Rows> _codec = new();

    [Fact]
    public void GatheredTensors_AreConcatenated_AndKeepTheirLengths()
    {
        var sum = _codec.Add(CreateRows(3, 1, 2), CreateRows(5, 7));

        var decoded = _codec.Decode(_codec.Encode(sum), Vector.Zeros(2)).Value;

        Assert.Equal([3, 5], decoded.Clients);
        Assert.Equal([[1f, 2f], [7f]], decoded.Tensors.Items.Select(tensor => tensor.ToArray()));
    }

    [Theory]
    [InlineData(8, -1)]
    [InlineData(8, int.MaxValue)]
    [InlineData(12, 0)]
    [InlineData(12, 3)]
    [InlineData(12, int.MaxValue)]
    public void Decode_WithAWrongCountOrLength_IsRejected(int offset, int number)
    {
        var message = _codec.Encode(CreateRows(3, 1, 2));
        BitConverter.GetBytes(number).CopyTo(message.Bytes[offset..]);

        Assert.Throws<CodecException>(() => _codec.Decode(message, Vector.Zeros(5)));
    }

    private static Rows CreateRows(int client, params float[] values) => new(new GatheredTensors([client], new([Vector.Of(values)])));

    private sealed record Rows(GatheredTensors Value);
}
