namespace Starling.Rounds.Selection;

/// <summary>Selects participants by the loss of the current model on each candidate's samples.</summary>
internal sealed class LossSelection(RunSetup setup, Workers workers, ILossParticipation policy) : ClientSelection(setup, workers)
{
    private readonly int[] _clients = [.. Enumerable.Range(0, setup.Clients)];

    public override int[] Select(int round, IModels models)
    {
        var losses = new double[_clients.Length];
        var candidates = policy.Candidates(round) ?? _clients;
        ForEach(round, candidates, models, (client, f, x) => losses[client] = f.Loss(x, Batch.Full(f.SampleCount)));
        return policy.Participants(round, losses);
    }
}
