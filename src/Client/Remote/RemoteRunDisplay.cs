using Api = Starling.Protos.V1;

namespace Starling.Client.Remote;

/// <summary>Passes what a server reports about a run on to its study.</summary>
internal sealed class RemoteRunDisplay(
    IRemoteRunObserver observer, IStudyObserver study, Experiment experiment, RecentNotices notices) : IRunDisplay
{
    private string _silos = "";

    /// <summary>The directory of the run, once it is complete and fetched.</summary>
    public string? Directory { get; private set; }

    /// <summary>The latest status.</summary>
    public Api.Experiment Status { get; private set; } = new();

    public List<RoundRecord> Records { get; } = [];

    public void ReportStatus(Api.Experiment status)
    {
        Status = status;

        // A run that has ended keeps its last silo.
        if (status.State == Api.State.Running)
            _silos = status.Silos.Count > 0 ? $"on {SiloNames.Format(status)}" : "";
        observer.ReportLocation(status.State == Api.State.Queued ? "queued" : _silos);
    }

    public void Waits(string why)
    {
        if (experiment.HasExternalClients)
            study.Report($"{experiment.Name}: {why}");
        else if (Status.State == Api.State.Running)
            WriteNotice(why);
    }

    public void ReportConnection(string text) => WriteNotice(text);

    public void Finished(RoundRecord round, RunProgress progress)
    {
        Records.Add(round);
        observer.RoundFinished(round);
    }

    public void Ended(RunEnd end, RunProgress progress) => Directory = end.Directory;

    private void WriteNotice(string text)
    {
        if (notices.TryAdd(text))
            study.Report($"{experiment.Name}, seed {experiment.Seed}: {text}");
    }
}
