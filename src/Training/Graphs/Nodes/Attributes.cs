using System.Text.Json;

namespace Starling.Training.Graphs.Nodes;

/// <summary>Reads a JSON object of a graph file. Every method throws <see cref="InputException"/> for a wrong entry.</summary>
internal sealed class Attributes
{
    /// <summary>The most axes of a tensor, and so the longest list of integers.</summary>
    public const int MaxRank = 8;

    /// <summary>The largest magnitude of an integer. Sums of a few of them cannot overflow, but products need 64 bits.</summary>
    public const int MaxInteger = 1 << 24;

    private readonly JsonElement _entries;
    private readonly HashSet<string> _read = [];

    public Attributes(JsonElement entries)
    {
        GraphCheck.Require(entries.ValueKind == JsonValueKind.Object, "a JSON object is expected");
        _entries = entries;
    }

    public static int ToInteger(JsonElement value, string name, int min)
    {
        var number = 0;
        var isValid = value.ValueKind == JsonValueKind.Number && value.TryGetInt32(out number) && number >= min && number <= MaxInteger;
        GraphCheck.Require(isValid, $"'{name}' must hold integers from {min} to {MaxInteger}");
        return number;
    }

    public static int[] ToIntegers(JsonElement list, string name, int min, int maxCount = MaxRank) =>
        [.. ToList(list, name, maxCount).Select(item => ToInteger(item, name, min))];

    public static JsonElement[] ToList(JsonElement list, string name, int maxCount)
    {
        var isValid = list.ValueKind == JsonValueKind.Array && list.GetArrayLength() <= maxCount;
        GraphCheck.Require(isValid, $"'{name}' must be a list of at most {maxCount:N0} entries");
        return [.. list.EnumerateArray()];
    }

    public bool Contains(string name) => _entries.TryGetProperty(name, out _);

    public JsonElement Read(string name)
    {
        GraphCheck.Require(_entries.TryGetProperty(name, out var value), $"the key '{name}' is missing");
        _read.Add(name);
        return value;
    }

    public bool IsNull(string name) => Read(name).ValueKind == JsonValueKind.Null;

    public int ReadInteger(string name, int min) => ToInteger(Read(name), name, min);

    public int[] ReadIntegers(string name, int min, int maxCount = MaxRank) => ToIntegers(Read(name), name, min, maxCount);

    /// <summary>Reads a number in a closed range, by default that of float32.</summary>
    public double ReadNumber(string name, double min = float.MinValue, double max = float.MaxValue)
    {
        var value = Read(name);
        var number = 0.0;
        var isValid = value.ValueKind == JsonValueKind.Number && value.TryGetDouble(out number) && number >= min && number <= max;
        GraphCheck.Require(isValid, $"'{name}' must be a number from {min:G3} to {max:G3}");
        return number;
    }

    public bool ReadBoolean(string name)
    {
        var value = Read(name);
        GraphCheck.Require(value.ValueKind is JsonValueKind.True or JsonValueKind.False, $"'{name}' must be true or false");
        return value.GetBoolean();
    }

    public string ReadText(string name)
    {
        var value = Read(name);
        GraphCheck.Require(value.ValueKind == JsonValueKind.String, $"'{name}' must be a string");
        return value.GetString()!;
    }

    /// <summary>Reads the declared shape of a node's result, in which a first entry −k stands for k times the batch size.</summary>
    public ValueShape ReadShape()
    {
        var sizes = ReadIntegers("shape", -MaxInteger);
        var isBatched = sizes is [< 0, ..];
        if (isBatched)
            sizes[0] = -sizes[0];
        return new(sizes, isBatched);
    }

    /// <summary>Rejects keys that nobody has read. Ignoring one could silently change the model.</summary>
    public void RejectUnread()
    {
        foreach (var entry in _entries.EnumerateObject())
            GraphCheck.Require(_read.Contains(entry.Name), $"the key '{Shorten(entry.Name)}' is unknown");
    }

    /// <summary>Returns a text from the file at a length that suits a message.</summary>
    public static string Shorten(string text) => text.Length <= 60 ? text : $"{text[..60]}…";
}
