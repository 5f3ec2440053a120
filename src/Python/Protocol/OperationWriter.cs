using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text;
using System.Text.Json;

namespace Starling.Python.Protocol;

/// <summary>Writes operations as the JSON that operation_queue.py reads.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A JSON writer over an array holds no resource.")]
internal sealed class OperationWriter
{
    private readonly ArrayBufferWriter<byte> _bytes = new();
    private readonly Utf8JsonWriter _json;

    public OperationWriter() => _json = new(_bytes);

    public void Append(string name, params ReadOnlySpan<object?> arguments)
    {
        if (_json.CurrentDepth == 0)
            _json.WriteStartArray();
        _json.WriteStartArray();
        _json.WriteStringValue(name);
        foreach (var argument in arguments)
            WriteArgument(argument);
        _json.WriteEndArray();
    }

    /// <summary>Returns the list of operations and starts a new one. Returns null if it is empty.</summary>
    public string? Take()
    {
        if (_json.CurrentDepth == 0)
            return null;
        _json.WriteEndArray();
        _json.Flush();
        var text = Encoding.UTF8.GetString(_bytes.WrittenSpan);
        _bytes.ResetWrittenCount();
        _json.Reset();
        return text;
    }

    private void WriteArgument(object? argument)
    {
        switch (argument)
        {
            case null:
                _json.WriteNullValue();
                break;
            case IQueuedVector vector:
                WriteArgument(vector.Name);
                break;
            case long[] numbers:
                _json.WriteStartArray();
                Array.ForEach(numbers, _json.WriteNumberValue);
                _json.WriteEndArray();
                break;
            case float number:
                // JSON has neither infinity nor −0.
                _json.WriteStringValue(((double)number).ToString("R", CultureInfo.InvariantCulture));
                break;
            case string text:
                _json.WriteStringValue(text);
                break;
            default:
                _json.WriteNumberValue(Convert.ToInt64(argument, CultureInfo.InvariantCulture));
                break;
        }
    }
}
