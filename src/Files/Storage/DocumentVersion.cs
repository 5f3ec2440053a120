using System.Text.Json;

namespace Starling.Files.Storage;

/// <summary>
/// Versions of JSON documents: a number called <c>format</c> or <c>Version</c> that stands first. What has none is of version 1. The
/// number goes up when a reader of the lower number would misread the document.
/// </summary>
internal static class DocumentVersion
{
    /// <summary>Whether a newer version wrote a document.</summary>
    /// <param name="document">Its text, UTF-8.</param>
    /// <param name="known">The newest version of such documents that this program reads.</param>
    public static bool IsNewer(ReadOnlySpan<byte> document, int known = 1)
    {
        try
        {
            var json = new Utf8JsonReader(document);
            return json.Read() && json.TokenType == JsonTokenType.StartObject
                && json.Read() && json.TokenType == JsonTokenType.PropertyName
                && (json.ValueTextEquals("format"u8) || json.ValueTextEquals("Version"u8))
                && json.Read() && json.TokenType == JsonTokenType.Number && json.TryGetInt32(out var version) && version > known;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
