namespace Starling.Client.Commands;

/// <summary><c>starling time</c>: how long an experiment takes in simulated time, without training anything.</summary>
internal sealed class TimeCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Argument<string> _file = new("file") { Description = "Experiment file with a devices section." };
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<string?> _output = new("--out")
    {
        Description = "Directory for rounds.csv, events.npz and timeline.json (open it in ui.perfetto.dev).",
        HelpName = "DIR",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "time",
        "Compute the simulated time of an experiment without training. The events are the same as in a full run.",
        "starling time examples/asynchrony/fedbuff.yaml",
        "starling time experiment.yaml --set schedule.kind=asynchronous --out timing")
    {
        _file, _sets, _output, _json,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed, cancellation), cancellation));

    private void Execute(ParseResult parsed, CancellationToken cancellation)
    {
        var checkedFile = CheckedFile.Load("time", parsed.GetValue(_file)!, parsed.GetValue(_sets)!, catalogue).ToSimulation();
        checkedFile.WriteOverrideNotes(terminal);
        var setup = checkedFile.Naming(() => ExperimentSetup.Load(checkedFile.Experiment));
        if (setup.HasExternalClients)
        {
            throw new InputException(
                $"{parsed.GetValue(_file)}: data.external_clients: external clients run in real time, which cannot be predicted.");
        }

        if (setup.Time is null && setup.NewExchanges is null)
        {
            throw new InputException(
                $"{parsed.GetValue(_file)}: devices: missing; add this section to set the clients' compute time, "
                + "for example { kind: constant, per_sample: 5ms }.");
        }

        var output = parsed.GetValue(_output);
        if (output is not null)
        {
            checkedFile.Inputs.Check("--out", TimingFiles.NamesOf(setup).Select(name => Path.Combine(output, name)));
            TimingFiles.RequireOwnOutputs(output, setup);
        }

        var plan = output is null ? TimePlan.Of(setup, cancellation: cancellation) : TimingFiles.Write(output, setup, cancellation);
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, plan);
        else
            Tables.WriteNames(terminal, [.. setup.Notes.Select(note => ("note", note)), .. TimeRows.Create(plan, setup)]);
    }
}
