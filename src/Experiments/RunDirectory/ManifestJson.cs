using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Starling.Experiments.RunDirectory;

/// <summary>
/// Writes the file by generated code: what serializers compile when they are first used would take as long as many a short run.
/// </summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(Manifest))]
internal sealed partial class ManifestJson : JsonSerializerContext
{
    private static readonly JsonWriterOptions _options = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static bool HaveSameContent(Manifest one, Manifest other)
    {
        using var first = new MemoryStream();
        using var second = new MemoryStream();
        Write(first, one);
        Write(second, other);
        return first.ToArray().AsSpan().SequenceEqual(second.ToArray());
    }

    public static void Write(Stream to, Manifest manifest)
    {
        using var json = new Utf8JsonWriter(to, _options);
        Default.ManifestSerializeHandler(json, manifest);
    }
}
