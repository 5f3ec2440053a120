using System.Text.Json;

namespace Starling.Files.Partitions;

/// <summary>Reads the index lists of a JSON partition token by token, so that an index takes four bytes of memory.</summary>
internal sealed class JsonIndexLists(int maxIndices)
{
    private readonly List<(string Name, object? Value)> _entries = [];
    private readonly List<int> _indices = [];
    private object?[]? _invalid;
    private string? _name;
    private bool _isInList;
    private long _total;

    /// <summary>Returns the entries. A value is an int array, a list with the first item that is no int, or null if no list.</summary>
    /// <exception cref="JsonException">The text is not JSON.</exception>
    public List<(string Name, object? Value)> Read(Stream text)
    {
        JsonTokens.Visit(text, VisitToken);
        return _entries;
    }

    private void VisitToken(ref Utf8JsonReader json)
    {
        if (json.CurrentDepth == 2 && _isInList)
            AddItem(ref json);
        if (json.CurrentDepth != 1)
            return;
        _isInList = json.TokenType == JsonTokenType.StartArray;
        switch (json.TokenType)
        {
            case JsonTokenType.PropertyName:
                _name = json.ValueIsEscaped ? json.GetString() : Encoding.UTF8.GetString(json.ValueSpan);
                break;
            case JsonTokenType.StartArray or JsonTokenType.StartObject:
                _indices.Clear();
                _invalid = null;
                break;
            case JsonTokenType.EndArray:
                AddEntry(_invalid is null ? _indices.ToArray() : _invalid);
                break;
            default:
                AddEntry(null);
                break;
        }
    }

    // The caller stops at the first entry that is no list.
    private void AddEntry(object? value)
    {
        if (_entries is not [.., (_, null)])
            _entries.Add((_name ?? $"{_entries.Count}", value));
    }

    private void AddItem(ref Utf8JsonReader json)
    {
        if (json.TokenType != JsonTokenType.Number)
            _invalid ??= [null];
        else if (json.GetDouble() is var index && index != (int)index)
            _invalid ??= [index];
        else if (_total++ <= maxIndices)
            _indices.Add((int)index);
    }
}
