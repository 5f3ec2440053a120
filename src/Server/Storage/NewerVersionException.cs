namespace Starling.Server.Storage;

/// <summary>
/// A row of a newer version of Starling. It stays as it is, and its experiment waits for a server that knows it: during an upgrade, silos
/// of two versions share one database.
/// </summary>
internal sealed class NewerVersionException(RecordKey key)
    : StarlingException(
        $"Experiment {key.Experiment}: the {key.Table} record of owner {key.Owner}, round {key.Round} was stored by a newer version of "
        + "Starling; update this server.");
