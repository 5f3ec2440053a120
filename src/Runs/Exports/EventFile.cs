using System.Numerics;

namespace Starling.Runs.Exports;

/// <summary>
/// A TensorBoard event file. Each record has the length of its content (8 bytes), the length's checksum, the content, which is a protocol
/// buffer <c>Event</c>, and the content's checksum; all is little-endian.
/// </summary>
internal sealed class EventFile : IDisposable
{
    // Numbers of fields from TensorBoard's event.proto and summary.proto, with the type on the wire in the lower three bits.
    private const byte WallTime = (1 << 3) | Fixed64;
    private const byte Step = (2 << 3) | Varint;
    private const byte FileVersion = (3 << 3) | Bytes;
    private const byte Summary = (5 << 3) | Bytes;
    private const byte Value = (1 << 3) | Bytes;
    private const byte Tag = (1 << 3) | Bytes;
    private const byte SimpleValue = (2 << 3) | Fixed32;

    private const byte Varint = 0;
    private const byte Fixed64 = 1;
    private const byte Bytes = 2;
    private const byte Fixed32 = 5;

    private readonly BinaryWriter _file;

    /// <summary>Replaces what is in the file, and not the file itself, so that a TensorBoard that has it open reads on.</summary>
    public EventFile(string path, DateTimeOffset time)
    {
        _file = new BinaryWriter(new FileStream(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite));
        Write(time, step: 0, FileVersion, "brain.Event:2"u8.ToArray());
    }

    /// <summary>Adds a round's values as scalars, which TensorBoard has in single precision.</summary>
    public void Append(DateTimeOffset time, int round, (string Name, double Value)[] values)
    {
        var summary = Message(to =>
        {
            foreach (var (name, value) in values)
                Write(to, Value, Scalar(name, (float)value));
        });
        Write(time, round, Summary, summary);
    }

    public void Flush() => _file.Flush();

    public void Dispose() => _file.Dispose();

    private static byte[] Scalar(string name, float value) => Message(to =>
    {
        Write(to, Tag, Encoding.UTF8.GetBytes(name));
        to.Write(SimpleValue);
        to.Write(value);
    });

    private void Write(DateTimeOffset time, int step, byte field, byte[] what)
    {
        var content = Message(to =>
        {
            to.Write(WallTime);
            to.Write((time - DateTimeOffset.UnixEpoch).TotalSeconds);
            to.Write(Step);
            to.Write7BitEncodedInt(step);
            Write(to, field, what);
        });
        foreach (var part in (byte[][])[BitConverter.GetBytes((long)content.Length), content])
        {
            _file.Write(part);
            _file.Write(Checksum(part));
        }
    }

    private static void Write(BinaryWriter to, byte field, byte[] content)
    {
        to.Write(field);
        to.Write7BitEncodedInt(content.Length);
        to.Write(content);
    }

    private static byte[] Message(Action<BinaryWriter> write)
    {
        var content = new MemoryStream();
        using (var writer = new BinaryWriter(content))
            write(writer);
        return content.ToArray();
    }

    // CRC-32C, rotated, and a constant added, so that the checksum of data that hold checksums is a good one, too.
    private static uint Checksum(byte[] bytes) =>
        BitOperations.RotateRight(~bytes.Aggregate(uint.MaxValue, BitOperations.Crc32C), 15) + 0xA282EAD8;
}
