using System.Text.Json;

namespace Starling.Python;

/// <summary>Sends several calls to a worker in one round trip.</summary>
internal static class CallSequence
{
    /// <summary>Makes calls in order, and returns the answer of the last one. The first failure ends the sequence.</summary>
    /// <param name="process">The worker.</param>
    /// <param name="calls">At least one call, each a name followed by its arguments.</param>
    /// <param name="serve">Serves the worker's requests.</param>
    public static JsonElement ExchangeAll(this PythonProcess process, List<object?[]> calls, Action<JsonElement> serve) =>
        calls is [var call]
            ? process.Exchange(serve, (string)call[0]!, call[1..])
            : process.Exchange(serve, "sequence", [.. calls]);
}
