using System.Text.Json;

namespace Starling.Python.Protocol;

/// <summary>Converts one worker's calls and answers. Most local steps repeat the last call and its answer, so those are kept.</summary>
internal sealed class CallCodec
{
    // A long answer, such as the description of a dataset, does not repeat.
    private const int LongestKeptAnswer = 64;

    private object?[] _message = [];
    private string _callLine = "";
    private string? _answerLine;
    private JsonElement _answer;

    public string Encode(WorkerCall call)
    {
        var message = call.Message;
        if (!Array.TrueForAll(message, IsImmutable))
            return JsonSerializer.Serialize(message);
        if (!message.SequenceEqual(_message))
            (_message, _callLine) = (message, JsonSerializer.Serialize(message));
        return _callLine;
    }

    public JsonElement Decode(string line)
    {
        if (line.Length > LongestKeptAnswer)
            return JsonElement.Parse(line);
        if (line != _answerLine)
            (_answerLine, _answer) = (line, JsonElement.Parse(line));
        return _answer;
    }

    // An array may have changed since it was sent, and would still equal itself.
    private static bool IsImmutable(object? value) => value is null or string or bool or int or float;
}
