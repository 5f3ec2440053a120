using System.Data;

namespace Starling.Server.Storage.Postgres;

/// <summary>
/// Rows of hundreds of megabytes. One that PostgreSQL cannot hold is stored as a head in starling_row and its value in starling_piece; any
/// is read slice by slice, so that neither end needs it in memory twice.
/// </summary>
/// <param name="most">Bytes of a value that is stored in one row.</param>
/// <param name="piece">Bytes that are written or read at a time.</param>
internal sealed class LargeRecords(NpgsqlDataSource source, int most, int piece)
{
    /// <summary>
    /// PostgreSQL's limit of 1 GiB for a message, less the rest of the statement.
    /// </summary>
    public const int MostInRow = (1 << 30) - (64 << 10);

    public const int ChunkBytes = 16 << 20;

    // On top of a command's usual time: a slow disk's.
    private const int BytesPerSecond = 4 << 20;

    /// <summary>Whether one statement cannot take so many bytes.</summary>
    public bool IsTooMuch(long bytes) => bytes > most;

    /// <summary>Gives a command more time the more it has to carry.</summary>
    public static void Allow(NpgsqlCommand command, long bytes)
    {
        if (command.CommandTimeout > 0)
            command.CommandTimeout += (int)(bytes / BytesPerSecond);
    }

    /// <summary>Adds or replaces a row, and before it, in the same transaction, adds another that does not exist yet.</summary>
    /// <param name="first">Adds the other row; null where there is none. Nothing is written where it says false.</param>
    public bool Write(RecordKey key, ReadOnlySpan<byte> value, Func<NpgsqlConnection, bool>? first = null)
    {
        using var connection = source.OpenConnection();
        using var transaction = connection.BeginTransaction();
        if (first?.Invoke(connection) == false)
            return false;
        if (IsTooMuch(value.Length))
            WritePieces(connection, key, value);
        else
            PostgresRecordStore.WriteValue(connection, key, value);
        transaction.Commit();
        return true;
    }

    /// <summary>Reads a row whose first bytes showed that it is large; null if it is gone.</summary>
    public WireBuffer? Read(RecordKey key)
    {
        using var connection = source.OpenConnection();
        using var transaction = connection.BeginTransaction(IsolationLevel.RepeatableRead);
        using var command = PostgresRecordStore.Command(
            connection, "SELECT octet_length(content), substring(content, 1, $5) FROM starling_row" + PostgresRecordStore.Where, key);
        command.Bind(RecordFormat.HeadBytes);
        int length;
        byte[] head;
        using (var reader = command.ExecuteReader())
        {
            if (!reader.Read())
                return null;
            (length, head) = (reader.GetInt32(0), reader.GetFieldValue<byte[]>(1));
        }

        var isInPieces = RecordFormat.IsInPieces(head);
        using var slices = (isInPieces ? Pieces(connection, key, head) : Slices(connection, key, length)).GetEnumerator();
        var (slice, at) = (ReadOnlyMemory<byte>.Empty, 0);
        return RecordFormat.Parse(key, isInPieces ? RecordFormat.LengthOf(head) : length, into =>
        {
            for (; into.Length > 0; into = into[at..])
            {
                if (slice.IsEmpty)
                    slice = slices.MoveNext() ? slices.Current : throw new StorageException(key, "it is truncated");
                at = Math.Min(into.Length, slice.Length);
                slice.Span[..at].CopyTo(into);
                slice = slice[at..];
            }
        });
    }

    private void WritePieces(NpgsqlConnection connection, RecordKey key, ReadOnlySpan<byte> value)
    {
        PostgresRecordStore.Write(connection, key, RecordFormat.HeadOfPieces(value));
        using (var old = PostgresRecordStore.Command(connection, "DELETE FROM starling_piece" + PostgresRecordStore.Where, key))
            old.ExecuteNonQuery();
        for (var (number, at) = (0, 0); at < value.Length; number++)
        {
            var length = Math.Min(piece, value.Length - at);
            using var add = PostgresRecordStore.Command(connection, "INSERT INTO starling_piece VALUES ($1, $2, $3, $4, $5, $6)", key);
            add.Bind(number).Bind(value.Slice(at, length).ToArray());
            Allow(add, length);
            add.ExecuteNonQuery();
            at += length;
        }
    }

    private static IEnumerable<byte[]> Pieces(NpgsqlConnection connection, RecordKey key, byte[] head)
    {
        yield return head;
        for (var number = 0; ; number++)
        {
            using var next = PostgresRecordStore.Command(
                connection, "SELECT content FROM starling_piece" + PostgresRecordStore.Where + " AND number = $5", key).Bind(number);
            if (next.ExecuteScalar() is not byte[] content)
                yield break;
            yield return content;
        }
    }

    private IEnumerable<byte[]> Slices(NpgsqlConnection connection, RecordKey key, int length)
    {
        for (var at = 0; at < length; at += piece)
        {
            using var next = PostgresRecordStore.Command(
                connection, "SELECT substring(content, $5, $6) FROM starling_row" + PostgresRecordStore.Where, key);
            yield return (byte[])next.Bind(at + 1).Bind(piece).ExecuteScalar()!;
        }
    }
}
