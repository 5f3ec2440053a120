namespace Starling.Client.Commands;

/// <summary><c>starling data</c>: public data sets, where they lie on this machine, and how an experiment deals its data out.</summary>
internal sealed class DataCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string> _name = new("name") { Description = "Name of the dataset." };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "data",
        "List and download public datasets, and show how data is partitioned across clients.",
        "starling data list",
        "starling data fetch mnist",
        "starling data show examples/quickstart.yaml")
    {
        new ExampleCommand("list", "List the public datasets and their local paths.", "starling data list")
        {
            _json,
        }.Does(ListAsync),
        new ExampleCommand(
            "fetch",
            "Download a dataset if it is missing. An interrupted download is resumed.",
            "starling data fetch fashion-mnist")
        {
            _name, _json,
        }.Does(FetchAsync),
        new DataShowCommand(terminal, catalogue).Create(),
    };

    private Task ListAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var store = new DataStore(DataFolders.Default);
        if (parsed.GetValue(_json))
        {
            JsonLines.Write(terminal, DataCatalogue.All.Select(entry => Json(entry, store.Locate(entry))));
            return Task.CompletedTask;
        }

        Tables.Write(
            terminal,
            ["name", "description", "location", "licence"],
            DataCatalogue.All.Select(entry => (string[])[entry.Name, entry.Summary, Where(entry), entry.Licence]),
            overflow: new() { ["location"] = Overflow.BelowUnbroken, ["licence"] = Overflow.Below });
        return Task.CompletedTask;

        string Where(CatalogueEntry entry) => entry.Files.Count == 0
            ? "ships with Starling"
            : store.Locate(entry) ?? $"not downloaded ({NumberFormat.Bytes(entry.Bytes)})";
    }

    private async Task FetchAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var (entry, json) = (DataCatalogue.Find(parsed.GetValue(_name)!), parsed.GetValue(_json));
        var store = new DataStore(
            DataFolders.Default, TrustedRoots.CreateClient, terminal.IsInteractive && !json ? new DownloadLine(terminal) : null);
        var folder = entry.Files.Count == 0 ? null : await Task.Run(() => store.Fetch(entry, cancellation), cancellation);
        if (json)
            JsonLines.Write(terminal, Json(entry, folder));
        else if (folder is null)
            terminal.Out.WriteLine($"{entry.Name} ships with Starling.");
        else
            terminal.Out.WritePath($"{entry.Name} is in ", folder);
    }

    // No folder: it ships with Starling, or has to be fetched.
    private static object Json(CatalogueEntry entry, string? folder) => new
    {
        entry.Name,
        entry.Summary,
        entry.TrainSamples,
        entry.TestSamples,
        entry.Classes,
        entry.Bytes,
        Folder = folder,
        entry.Licence,
    };
}
