namespace Starling.Client.Display;

/// <summary>The progress line of a download.</summary>
internal sealed class DownloadLine(Terminal terminal) : IProgress<DownloadProgress>
{
    public void Report(DownloadProgress value)
    {
        terminal.Raw.Write($"\r{value.File.Name}: {NumberFormat.Bytes(value.Done)} of {NumberFormat.Bytes(value.File.Bytes)}   ");
        if (value.Done == value.File.Bytes)
            terminal.Out.WriteLine();
    }
}
