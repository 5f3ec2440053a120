using System.Diagnostics;

namespace Starling.Server.Tests.External.Python;

/// <summary>The client of examples/clients/python, or an earlier one, in a process of its own.</summary>
internal sealed class PythonClient : IDisposable
{
    private const string Today = "examples/clients/python";

    private readonly TestProcess _process;
    private readonly Task<string> _output;
    private readonly Task<string> _errors;

    private PythonClient(string folder, string? token, params string[] arguments)
    {
        var start = new ProcessStartInfo(TestPython.Interpreter, arguments)
        {
            WorkingDirectory = SourceTree.Path(folder),
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PYTHONDONTWRITEBYTECODE"] = "1", ["OMP_NUM_THREADS"] = "1", ["no_grpc_proxy"] = "127.0.0.1" },
        };
        start.Environment["STARLING_TOKEN"] = token;
        _process = TestProcess.Launch(start);
        (_output, _errors) = (_process.StandardOutput.ReadToEndAsync(), _process.StandardError.ReadToEndAsync());
    }

    /// <summary>Why the client cannot run here, or null.</summary>
    public static string? Missing { get; } = TestPython.Missing(
        ("grpc", "python3-grpcio"), ("google/protobuf", "python3-protobuf"), ("torch", "python3-torch"), ("yaml", "python3-yaml"),
        ("cryptography", "python3-cryptography"));

    /// <summary>Lets a client join.</summary>
    public static PythonClient Join(Uri server, int client, string data, string state, params string[] more) =>
        JoinFrom(Today, server, client, data, state, more);

    /// <summary>Lets a client join whose files are in a folder of this repository.</summary>
    public static PythonClient JoinFrom(string folder, Uri server, int client, string data, string state, params string[] more) =>
        new(folder, FederationHost.FindToken(server), ["join.py", "--server", $"{server}", "--client-id", $"{client}", "--data", data, "--state", state, "--retry-seconds", "30", .. more]);

    /// <summary>What a line of Python prints, which can use the client's modules.</summary>
    public static async Task<string> Evaluate(string expression)
    {
        using var python = new PythonClient(Today, token: null, "-c", expression);
        var (code, output, errors) = await python.End();
        return code == 0 ? output.Trim() : throw new InvalidOperationException(errors);
    }

    /// <summary>Waits for its end: exit code, standard output and standard error.</summary>
    public async Task<(int Code, string Output, string Errors)> End()
    {
        await _process.WaitForExitAsync();
        return (_process.ExitCode, await _output, await _errors);
    }

    /// <summary>Ends it at once.</summary>
    public async Task Kill()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public void Dispose() => _process.Dispose();
}
