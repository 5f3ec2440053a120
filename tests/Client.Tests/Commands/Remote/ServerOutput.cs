namespace Starling.Client.Tests.Commands.Remote;

/// <summary>The output of commands that use a shared test server.</summary>
internal static class ServerOutput
{
    // The tests share a server, so an experiment may briefly wait in its queue.
    public static IEnumerable<string> SplitLines(string output) =>
        output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => !line.Contains("Queued: ", StringComparison.Ordinal));
}
