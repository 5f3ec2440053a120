namespace Starling.Server.Storage;

/// <summary>Records which external clients joined an experiment with another plug-in than the server's.</summary>
internal static class ClientCodeRecords
{
    private const int MaxNamedClients = 10;

    /// <summary>Records the hash of a client's plug-in. A later one replaces it.</summary>
    public static void RecordOtherCode(this ExperimentStore store, string id, int client, string sha256) =>
        store.Records.Write(new(id, Table.ClientCode, 0, client), Encoding.ASCII.GetBytes(sha256));

    /// <summary>Returns one note that names these clients, or none if there are none.</summary>
    public static string[] DescribeOtherCode(this ExperimentStore store, string id)
    {
        var clients = store.Records.Rounds(id, Table.ClientCode);
        if (clients.Count == 0)
            return [];
        var names = string.Join(", ", clients.Take(MaxNamedClients).Select(client => DescribeClient(store, id, client)));
        var rest = clients.Count > MaxNamedClients ? $" and {clients.Count - MaxNamedClients} more" : "";
        return [$"The result may differ from that of the experiment's plug-in, because {names}{rest} joined with other code."];
    }

    private static string DescribeClient(ExperimentStore store, string id, int client)
    {
        try
        {
            if (store.Records.Read(new(id, Table.ClientCode, 0, client)) is { } record)
                return $"client {client} (SHA-256 {Encoding.ASCII.GetString(record.Bytes)})";
        }
        catch (Exception e) when (e is StorageException or NewerVersionException)
        {
            // The note is still true without the hash.
        }

        return $"client {client}";
    }
}
