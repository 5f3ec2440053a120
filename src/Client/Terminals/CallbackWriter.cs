using System.Text;

namespace Starling.Client.Terminals;

/// <summary>Passes each line that is written to a function, from one thread at a time.</summary>
/// <param name="receive">Receives the lines without their line breaks. With null, they are dropped.</param>
internal sealed class CallbackWriter(Action<string>? receive) : TextWriter
{
    private readonly Lock _lock = new();
    private readonly StringBuilder _line = new();

    public override Encoding Encoding => Encoding.Unicode;

    public override void Write(char value) => Write($"{value}");

    public override void Write(string? value)
    {
        lock (_lock)
        {
            foreach (var letter in value ?? "")
            {
                if (letter == '\n')
                    PassLine();
                else if (letter != '\r')
                    _line.Append(letter);
            }
        }
    }

    private void PassLine()
    {
        var line = _line.ToString();
        _line.Clear();
        receive?.Invoke(line);
    }
}
