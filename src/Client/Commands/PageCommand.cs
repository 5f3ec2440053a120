namespace Starling.Client.Commands;

/// <summary><c>starling page</c>: runs in the browser, while they go on and afterwards.</summary>
internal sealed class PageCommand(Terminal terminal)
{
    private readonly Argument<string> _folder = new("dir")
    {
        Description = "Directory that contains the runs.",
        DefaultValueFactory = _ => "runs",
    };
    private readonly Option<int> _port = new("--port")
    {
        Description = "Local port of the dashboard; 0 picks a free port.",
        HelpName = "PORT",
        DefaultValueFactory = _ => 5090,
    };

    public Command Create()
    {
        _port.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 0 or > 65535)
                result.AddError("--port: expected a port from 1 to 65535, or 0.");
        });
        return new ExampleCommand(
            "page",
            "Serve a dashboard for the running and finished runs in a directory. It listens on localhost, and admits only you.",
            "starling page",
            "starling page results --port 8000")
        {
            _folder, _port,
        }.Does(ExecuteAsync);
    }

    private async Task ExecuteAsync(ParseResult parsed, CancellationToken cancellation)
    {
        await using var server = await PageServer.StartAsync(parsed.GetValue(_folder)!, parsed.GetValue(_port), cancellation);
        var address = new DashboardAddress(server.Url, server.Owner, terminal.IsInteractive);
        terminal.Out.WriteValue("page: ", address.Text);
        address.WriteTokenFile(terminal.Out);
        terminal.Out.WriteLine("Press Ctrl-C to stop the dashboard.");
        await terminal.Out.FlushAsync(CancellationToken.None);
        await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
