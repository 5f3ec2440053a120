namespace Starling.Testing;

/// <summary>Keeps what is written, and returns it with the line endings of Unix on every system.</summary>
public sealed class CapturedText : StringWriter
{
    public override string ToString() => base.ToString().Replace(Environment.NewLine, "\n", StringComparison.Ordinal);
}
