using System.Text.Json;
using Parquet;
using Parquet.Meta;

namespace Starling.Files.Parquet;

/// <summary>Finds the columns of a Parquet file that hold dates, times or durations, many of which are stored as plain integers.</summary>
internal static class ParquetTimes
{
    private static readonly ConvertedType?[] _legacyTypes =
    [
        ConvertedType.DATE, ConvertedType.TIME_MILLIS, ConvertedType.TIME_MICROS, ConvertedType.TIMESTAMP_MILLIS,
        ConvertedType.TIMESTAMP_MICROS, ConvertedType.INTERVAL,
    ];

    private static readonly string[] _pandasTypes = ["timedelta", "datetime", "period"];

    /// <summary>The names of those columns. Parquet has no type for durations, so the metadata of Arrow and pandas is read too.</summary>
    public static HashSet<string> ColumnsOf(ParquetReader reader) =>
    [
        .. BySchema(reader.Metadata!.Schema),
        .. reader.CustomMetadata.TryGetValue("ARROW:schema", out var arrow) ? ArrowSchema.TimeFields(arrow) : [],
        .. reader.CustomMetadata.TryGetValue("pandas", out var pandas) ? ByPandas(pandas) : [],
    ];

    // The schema is a tree in depth-first order, root first. A column counts if all of its leaves are times, as in a list of times.
    private static IEnumerable<string> BySchema(List<SchemaElement> schema)
    {
        for (var at = 1; at < schema.Count;)
        {
            var (name, isTime) = (schema[at].Name, true);
            for (var open = 1; open > 0 && at < schema.Count; at++)
            {
                var children = schema[at].NumChildren ?? 0;
                isTime &= children > 0 || IsTime(schema[at]);
                open += children - 1;
            }

            if (isTime)
                yield return name;
        }
    }

    private static bool IsTime(SchemaElement leaf) => _legacyTypes.Contains(leaf.ConvertedType)
        || leaf.LogicalType is { TIME: not null } or { DATE: not null } or { TIMESTAMP: not null };

    private static string[] ByPandas(string json)
    {
        try
        {
            using var text = JsonDocument.Parse(json);
            return
            [
                .. from column in text.RootElement.GetProperty("columns").EnumerateArray()
                   where column.TryGetProperty("numpy_type", out var type)
                       && Array.Exists(_pandasTypes, start => type.ToString().StartsWith(start, StringComparison.Ordinal))
                   select (column.TryGetProperty("field_name", out var name) ? name : column.GetProperty("name")).ToString(),
            ];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return [];
        }
    }
}
