using ICSharpCode.SharpZipLib;
using ICSharpCode.SharpZipLib.BZip2;

namespace Starling.Files.Inputs;

/// <summary>
/// The plain content of a file that bzip2 packed. Programs that pack on several cores write one part after the other.
/// </summary>
/// <param name="file">The file, at its beginning; it stays open.</param>
internal sealed class Bzip2File(Stream file) : Stream
{
    private BZip2InputStream? _part;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public override int Read(Span<byte> buffer)
    {
        try
        {
            while (_part is not null || file.Position < file.Length)
            {
                _part ??= new(file) { IsStreamOwner = false };
                if (_part.Read(buffer) is > 0 and var read)
                    return read;
                _part.Dispose();
                _part = null;
            }

            return 0;
        }
        catch (Exception e) when (e is SharpZipBaseException or IndexOutOfRangeException)
        {
            throw new InvalidDataException(e.Message, e);
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => Read(buffer.AsSpan(offset, count));

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
