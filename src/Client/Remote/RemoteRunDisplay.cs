using System.Collections.Concurrent;
using Api = Starling.Protos.V1;

namespace Starling.Client.Remote;

/// <summary>Passes what a server reports about a run on to its study.</summary>
/// <param name="pauses">The current reasons for pauses in the whole study. A fault that pauses many runs is written once.</param>
internal sealed class RemoteRunDisplay(
    IRemoteRunObserver observer, Terminal terminal, Experiment experiment, ConcurrentDictionary<string, bool> pauses) : IRunDisplay
{
    private string _silos = "";
    private string? _pause;

    /// <summary>The directory of the run, once it is complete and fetched.</summary>
    public string? Directory { get; private set; }

    /// <summary>The latest status.</summary>
    public Api.Experiment Status { get; private set; } = new();

    public List<RoundRecord> Records { get; } = [];

    public void ReportStatus(Api.Experiment status)
    {
        Status = status;
        if (status.Silos.Count > 0)
            _silos = $"on {SiloNames.Format(status)}";
        observer.ReportLocation(status.State == Api.State.Queued ? "queued" : _silos);
        if (_pause is null || status.Message == _pause)
            return;
        pauses.TryRemove(_pause, out _);
        _pause = null;
    }

    public void Waits(string why)
    {
        if (experiment.Data.ExternalClients > 0)
        {
            terminal.Error.WriteLine($"{experiment.Name}: {why}");
        }
        else if (Status.State == Api.State.Running && pauses.TryAdd(why, true))
        {
            _pause = why;
            ReportConnection(why);
        }
    }

    public void ReportConnection(string text) => terminal.Error.WriteLine($"{experiment.Name}, seed {experiment.Seed}: {text}");

    public void Finished(RoundRecord round, RunProgress progress)
    {
        Records.Add(round);
        observer.RoundFinished(round);
    }

    public void Ended(RunEnd end, RunProgress progress) => Directory = end.Directory;
}
