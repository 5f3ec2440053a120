using Starling.Python;

namespace Starling.Client.Tests.Routes;

/// <summary>An experiment as the command line gets it.</summary>
/// <param name="File">The path of the experiment file.</param>
/// <param name="Sets">Its overrides.</param>
/// <param name="PlugIn">The path of its plug-in, or null.</param>
internal sealed record RouteExperiment(int Seed, string File, string[] Sets, string? PlugIn)
{
    public string[] Arguments => [File, .. Sets.SelectMany(set => new[] { "--set", set })];

    /// <summary>Runs a command in this process. Like the tool, it starts new Python workers for the plug-in.</summary>
    public async Task<(int Code, string Out, string Error)> RunAsync(params string[] args)
    {
        using var program = StartPlugIn();
        using var output = new CapturedText();
        using var error = new CapturedText();
        var code = await CommandLine.RunAsync(args, new(output, error, IsInteractive: false), CreateCatalogue(program));
        return (code, output.ToString(), error.ToString());
    }

    /// <summary>Runs the experiment, and cancels it as Ctrl-C does once it has printed some rounds. Returns the exit code.</summary>
    public async Task<int> InterruptAsync(string folder, int rounds)
    {
        using var program = StartPlugIn();
        using var stop = new CancellationTokenSource();

        // The first line reports the start.
        using var output = new CancellingWriter(stop, lines: rounds + 1);
        var commands = CommandLine.Create(new(output, TextWriter.Null, IsInteractive: false), CreateCatalogue(program));
        var parsed = commands.Parse(["run", .. Arguments, "--out", folder, "--json"]);
        return await parsed.InvokeAsync(new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null }, stop.Token);
    }

    public static Catalogue CreateCatalogue(PythonPlugIn? program) =>
        program is null ? Catalogue.BuiltIn : program.AddTo(Catalogue.BuiltIn) with { Program = program.Source };

    public override string ToString() =>
        string.Join(' ', [.. new[] { PlugIn, File }.OfType<string>().Select(Path.GetFileName), .. Sets.Select(set => $"--set '{set}'")]);

    private PythonPlugIn? StartPlugIn() => PlugIn is null ? null : new(PlugIn);

    private sealed class CancellingWriter(CancellationTokenSource stop, int lines) : TextWriter
    {
        private int _written;

        public override System.Text.Encoding Encoding => System.Text.Encoding.UTF8;

        public override void Write(char value)
        {
            if (value == '\n' && ++_written == lines)
                stop.Cancel();
        }
    }
}
