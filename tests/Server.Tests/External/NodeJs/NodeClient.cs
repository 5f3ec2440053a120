using System.Diagnostics;

namespace Starling.Server.Tests.External.NodeJs;

/// <summary>Runs the client of examples/clients/node with the libraries that tests/install.sh has installed.</summary>
internal static class NodeClient
{
    /// <summary>Why the client cannot run here, or null.</summary>
    public static string? Missing { get; } = Needs.Tool(
        File.Exists(SourceTree.Path(".starling/node/packages.txt")), "The Node.js client's libraries are missing: run tests/install.sh");

    /// <summary>Joins an experiment, and returns the exit code and everything that the client printed.</summary>
    public static async Task<(int Code, string Output)> Join(Uri server, string id, int client, string data, params string[] options)
    {
        string[] arguments = ["join.js", "--server", $"{server}", "--experiment", id, "--client-id", $"{client}", "--data", data];
        var (code, output, errors) = await TestProcess.RunAsync(new ProcessStartInfo("node", [.. arguments, .. options])
        {
            WorkingDirectory = SourceTree.Path("examples/clients/node"),
            Environment =
            {
                ["NODE_PATH"] = SourceTree.Path(".starling/node/node_modules"),
                ["no_grpc_proxy"] = "127.0.0.1,localhost",
                ["STARLING_TOKEN"] = FederationHost.FindToken(server),
            },
        });
        return (code, output + errors);
    }
}

/// <summary>A test that needs the Node.js client.</summary>
public sealed class NodeFactAttribute() : ToolFactAttribute(NodeClient.Missing);

/// <summary>A test with data that needs the Node.js client.</summary>
public sealed class NodeTheoryAttribute() : ToolTheoryAttribute(NodeClient.Missing);
