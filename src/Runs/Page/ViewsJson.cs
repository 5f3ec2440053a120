using System.Buffers;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Starling.Runs.Page;

/// <summary>Writes the file by generated code, as <see cref="Manifest"/> is.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Serialization, PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(RunViews))]
[JsonSerializable(typeof(ReportData))]
internal sealed partial class ViewsJson : JsonSerializerContext
{
    /// <summary>Writes views.json atomically.</summary>
    public static void Write(RunFolder folder, RunViews views) => AtomicFile.Write(folder.Views, BytesOf(views));

    public static ReadOnlySpan<byte> BytesOf(RunViews views) => BytesOf(json => Default.RunViewsSerializeHandler(json, views));

    public static ReadOnlySpan<byte> BytesOf(ReportData data) => BytesOf(json => Default.ReportDataSerializeHandler(json, data));

    // What a serializer does before it calls the same code would be compiled first.
    private static ReadOnlySpan<byte> BytesOf(Action<Utf8JsonWriter> write)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
            write(json);
        return buffer.WrittenSpan;
    }
}
