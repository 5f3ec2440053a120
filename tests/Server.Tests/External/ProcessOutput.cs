using System.Text;

namespace Starling.Server.Tests.External;

/// <summary>The output of a process. A test may read it while the process is still writing.</summary>
internal sealed class ProcessOutput
{
    private readonly StringBuilder _text = new();

    public void AppendLine(string? line)
    {
        lock (_text)
            _text.AppendLine(line);
    }

    public bool Contains(string part) => ToString().Contains(part, StringComparison.Ordinal);

    public override string ToString()
    {
        lock (_text)
            return _text.ToString();
    }
}
