namespace Starling.Files.Parquet;

/// <summary>
/// Reads the schema that pyarrow and Polars store in a Parquet file: a FlatBuffers message, defined by Arrow's Schema.fbs.
/// </summary>
internal static class ArrowSchema
{
    private const int MessageHeader = 2, SchemaFields = 1, FieldName = 0, FieldType = 2, FieldChildren = 5, MaxDepth = 8;

    // Members of the union Type: Date, Time, Timestamp, Interval and Duration; and List, FixedSizeList and LargeList.
    private static readonly byte[] _times = [8, 9, 10, 11, 18], _lists = [12, 16, 21];

    /// <summary>The names of the fields that hold dates, times or durations, or lists of them. Empty if the schema is damaged.</summary>
    /// <param name="base64">The metadata entry <c>ARROW:schema</c>.</param>
    public static string[] TimeFields(string base64)
    {
        try
        {
            var bytes = Convert.FromBase64String(base64);

            // The message follows its length, which follows the marker −1 since Arrow 0.15.
            var message = Target(bytes, Integer(bytes, 0) == -1 ? 8 : 4);
            var schema = Target(bytes, Slot(bytes, message, MessageHeader));
            return [.. Tables(bytes, Slot(bytes, schema, SchemaFields)).Where(field => IsTime(bytes, field, 0)).Select(NameOf)];

            string NameOf(int field)
            {
                var text = Target(bytes, Slot(bytes, field, FieldName));
                return Encoding.UTF8.GetString(bytes, text + sizeof(int), Integer(bytes, text));
            }
        }
        catch (Exception e) when (e is FormatException or ArgumentOutOfRangeException)
        {
            return [];
        }
    }

    private static bool IsTime(byte[] bytes, int field, int depth)
    {
        var type = bytes.AsSpan(Slot(bytes, field, FieldType), 1)[0];
        return _lists.Contains(type) && depth < MaxDepth
            ? Tables(bytes, Slot(bytes, field, FieldChildren)).Take(1).Any(item => IsTime(bytes, item, depth + 1))
            : _times.Contains(type);
    }

    private static IEnumerable<int> Tables(byte[] bytes, int slot)
    {
        var vector = Target(bytes, slot);
        return Enumerable.Range(1, Integer(bytes, vector)).Select(i => Target(bytes, vector + (sizeof(int) * i)));
    }

    // The position of a table's member, or −1 if it is absent. A table starts with the distance back to its list of offsets.
    private static int Slot(byte[] bytes, int table, int member)
    {
        var (offsets, at) = (table - Integer(bytes, table), sizeof(ushort) * (member + 2));
        return at < Short(bytes, offsets) && Short(bytes, offsets + at) is > 0 and var offset ? table + offset : -1;
    }

    private static int Target(byte[] bytes, int at) => at + Integer(bytes, at);

    private static int Integer(byte[] bytes, int at) => BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(at));

    private static int Short(byte[] bytes, int at) => BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(at));
}
