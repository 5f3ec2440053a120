using System.Diagnostics;

namespace Starling.Server.Tests.External;

/// <summary>Processes of the command <c>starling</c>; those that are running still are killed in the end.</summary>
internal sealed class StarlingProcesses : IDisposable
{
    private readonly List<Process> _processes = [];

    /// <summary>Variables of their environment, beside those of this process.</summary>
    public Dictionary<string, string> Environment { get; } = [];

    /// <summary>Starts one.</summary>
    /// <returns>The process, and what it has written so far.</returns>
    public (Process Process, ProcessOutput Output) Start(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [PublishedTool.Assembly, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in Environment)
            start.Environment[name] = value;
        var process = TestProcess.Launch(start);
        var output = new ProcessOutput();
        process.OutputDataReceived += (_, line) => output.AppendLine(line.Data);
        process.ErrorDataReceived += (_, line) => output.AppendLine(line.Data);
        _processes.Add(process);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return (process, output);
    }

    public void Dispose() => _processes.ForEach(process => process.Dispose());
}
