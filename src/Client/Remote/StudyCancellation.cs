using Api = Starling.Protos.V1;

namespace Starling.Client.Remote;

/// <summary>Stops the runs that a study has left on a server.</summary>
/// <param name="folder">The study's directory.</param>
internal sealed class StudyCancellation(ServerConnection server, string folder)
{
    /// <summary>Cancels an experiment, or returns false if it is not active.</summary>
    /// <exception cref="InputException">The server has no such experiment.</exception>
    public static async Task<bool> TryCancelAsync(ServerConnection server, string id, CancellationToken cancellation)
    {
        try
        {
            await server.Cancel(id, cancellation);
            return true;
        }
        catch (StarlingException e) when (e is not (InputException or ServerException))
        {
            if ((await server.Get(id, cancellation)).State is Api.State.Queued or Api.State.Running)
                throw;
            return false;
        }
    }

    /// <summary>Prints the command that stops the runs, if there are any.</summary>
    public void SuggestCommand(TerminalWriter error)
    {
        if (ListIds().Length == 0)
            return;
        var command = $"starling cancel {error.QuotePath(folder)} {server.Options}";
        error.WriteCommand("Unfinished runs continue on the server. To stop them: ", command);
    }

    /// <summary>Cancels all unfinished runs, and returns a line for the user.</summary>
    /// <exception cref="InputException">The directory is not a study, or the server has none of its runs.</exception>
    public async Task<string> CancelAsync(CancellationToken cancellation)
    {
        var ids = ListIds();
        if (ids.Length == 0 && !File.Exists(Path.Combine(folder, StudyFile.Name)))
            throw new InputException("this directory has no study; give the --out directory of a study, or an experiment's id.");
        var outcomes = await Task.WhenAll(ids.Select(id => CancelIfKnownAsync(id, cancellation)));
        if (ids.Length > 0 && outcomes.All(outcome => outcome is null))
            throw new InputException($"{server.Address} has none of this study's unfinished runs; give its server with --server.");
        return outcomes.Count(outcome => outcome == true) switch
        {
            0 => $"{folder} has no active runs.",
            1 => $"1 run of {folder} was cancelled. Repeat the study's command to resume it.",
            var count => $"{count} runs of {folder} were cancelled. Repeat the study's command to resume them.",
        };
    }

    private string[] ListIds() =>
        [.. RemoteRunRecord.ListIds(folder).Union(RemoteRunRecord.ListIds(Path.Combine(folder, Study.TrialFolder)))];

    private async Task<bool?> CancelIfKnownAsync(string id, CancellationToken cancellation)
    {
        try
        {
            return await TryCancelAsync(server, id, cancellation);
        }
        catch (InputException)
        {
            return null;
        }
    }
}
