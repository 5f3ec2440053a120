using ICSharpCode.SharpZipLib;
using ICSharpCode.SharpZipLib.BZip2;

namespace Starling.Files.Inputs;

/// <summary>
/// The plain content of a file that bzip2 packed. Programs that pack on several cores write one part after the other.
/// </summary>
/// <param name="file">The file, at its beginning; it stays open.</param>
internal sealed class Bzip2File(Stream file) : ForwardStream
{
    private BZip2InputStream? _part;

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
}
