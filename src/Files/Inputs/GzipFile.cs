using System.Diagnostics.CodeAnalysis;

namespace Starling.Files.Inputs;

/// <summary>Opens files that may be gzipped, whatever their name says.</summary>
internal static class GzipFile
{
    /// <summary>No gzip file holds more than this many times its own length.</summary>
    public const long MaxExpansion = 1032;

    // Else .NET takes a file that ends too early for a whole one, and rows are missing.
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "It must be set before the first file is read, whoever reads it.")]
    internal static void RejectTruncatedFiles() => AppContext.SetSwitch("System.IO.Compression.UseStrictValidation", true);

    /// <summary>The plain content, and the most bytes it can have; the caller keeps <paramref name="file"/> open.</summary>
    public static (Stream Content, long MaxBytes) Plain(Stream file) => FileKind.Detect(file) == FileKind.Gzip
        ? (new GZipStream(file, CompressionMode.Decompress), file.Length * MaxExpansion)
        : (file, file.Length);
}
