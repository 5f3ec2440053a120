using System.Text.Json;
using System.Text.Json.Serialization;

namespace Starling.Runs.Studies.Supplement;

/// <summary>A file that a study reads.</summary>
/// <param name="Path">Where it belongs, relative to the supplement's code directory.</param>
/// <param name="Sha256">The hash that the runs record, or null if they have none.</param>
internal sealed record NeededFile(string Path, string? Sha256)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsDirectory { get; init; }

    /// <summary>Whether the code opens it outside the project, so that a reviewer has to adapt that path.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasFixedPath { get; init; }
}

/// <summary>supplement.json: the facts of the supplement's README that commands need. A package may lack it.</summary>
/// <param name="PlugIn">The plug-in's path in the code directory, or null.</param>
/// <param name="FilesToAdd">The files that the package leaves out.</param>
internal sealed record SupplementIndex(string? PlugIn, IReadOnlyList<NeededFile> FilesToAdd)
{
    public const string Name = "supplement.json";

    private const int NewestFormat = 1;

    private static readonly JsonSerializerOptions _options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        WriteIndented = true,
        NewLine = "\n",
    };

    [JsonPropertyOrder(-1)]
    public int Format { get; init; } = NewestFormat;

    /// <summary>Reads the index of a package. Returns null if it has none that this version can read: it only gives hints.</summary>
    public static SupplementIndex? Read(string path)
    {
        using var package = InputFolder.Open(path);
        if (!package.Files.Contains(Name))
            return null;
        try
        {
            var index = JsonSerializer.Deserialize<SupplementIndex>(package.ReadBytes(Name), _options);
            return index is { Format: <= NewestFormat } && index.FilesToAdd.All(file => file is not null) ? index : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToJson() => JsonSerializer.SerializeToUtf8Bytes(this, _options);
}
