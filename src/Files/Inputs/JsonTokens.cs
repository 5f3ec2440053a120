using System.Text.Json;

namespace Starling.Files.Inputs;

/// <summary>Reads JSON that need not fit into memory.</summary>
internal static class JsonTokens
{
    private const int MaxToken = 1 << 28;

    /// <summary>Gets the reader at one token.</summary>
    internal delegate void Visitor(ref Utf8JsonReader json);

    /// <summary>Visits all tokens of a text.</summary>
    /// <exception cref="JsonException">It is no JSON.</exception>
    public static void Visit(Stream stream, Visitor visit)
    {
        var (text, length, state, isLast) = (new byte[1 << 16], 0, default(JsonReaderState), false);
        while (!isLast)
        {
            var read = stream.Read(text.AsSpan(length));
            (length, isLast) = (length + read, read == 0);
            var json = new Utf8JsonReader(text.AsSpan(0, length), isLast, state);
            while (json.Read())
                visit(ref json);
            var used = (int)json.BytesConsumed;
            text.AsSpan(used, length - used).CopyTo(text);
            (length, state) = (length - used, json.CurrentState);
            if (length == text.Length)
                Array.Resize(ref text, length < MaxToken ? 2 * length : throw new JsonException("a string is longer than 256 MiB"));
        }
    }
}
