namespace Starling.Client.Remote;

/// <summary>Interprets the errors with which a server rejects an experiment. They arrive as text.</summary>
internal static class ServerFaults
{
    /// <summary>Whether the server's catalogue lacks a name in the experiment.</summary>
    public static bool NameUnknownKind(IEnumerable<string> faults) => faults.Any(fault =>
        fault.Contains("' is unknown", StringComparison.Ordinal) && fault.Contains("; allowed: ", StringComparison.Ordinal));

    /// <summary>Whether the server's catalogue lacks the experiment's model.</summary>
    public static bool NameUnknownModel(IEnumerable<string> faults) =>
        NameUnknownKind(faults.Where(fault => fault.Contains("model.kind: '", StringComparison.Ordinal)));
}
