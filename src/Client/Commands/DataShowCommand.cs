namespace Starling.Client.Commands;

/// <summary><c>starling data show</c>: who gets which data, before any training.</summary>
internal sealed class DataShowCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string> _file = new("file") { Description = "Experiment file." };
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<string?> _svg = new("--svg")
    {
        Description = "Plot the number of samples per class and client to an SVG file.",
        HelpName = "FILE",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "show",
        "Show how data is partitioned across clients: samples, classes, and how non-IID each client's labels are.",
        "starling data show examples/quickstart.yaml",
        "starling data show examples/quickstart.yaml --set data.partition.alpha=0.1 --svg clients.svg")
    {
        _file, _sets, _svg, _json,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed), cancellation));

    private void Execute(ParseResult parsed)
    {
        var file = CheckedFile.Load("data show", parsed.GetValue(_file)!, parsed.GetValue(_sets)!, catalogue);
        file.WriteOverrideNotes(terminal);
        var report = file.Naming(() => PartitionReport.Of(ExperimentSetup.LoadData(file.Experiment)));
        var svg = parsed.GetValue(_svg) is { } path ? Path.GetFullPath(path) : null;
        if (svg is not null)
        {
            file.Inputs.Check("--svg", svg);
            Directory.CreateDirectory(Path.GetDirectoryName(svg)!);
            AtomicFile.Write(svg, SvgDrawing.ForScreen(PartitionFigure.Draw(report, file.Experiment.Name)));
        }

        if (parsed.GetValue(_json))
        {
            JsonLines.Write(terminal, Enumerable.Range(0, report.Clients).Select(report.Client).Prepend<object>(report));
            return;
        }

        PartitionRows.Write(terminal, report, file.Experiment.Data.ExternalClients);
        if (svg is not null)
            terminal.Out.WritePath("picture: ", svg);
    }
}
