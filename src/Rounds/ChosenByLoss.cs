namespace Starling.Rounds;

/// <summary>Asks every client for the loss of the model before a round, and remembers who was chosen by it.</summary>
internal sealed class ChosenByLoss(RunSetup setup, Workers workers)
{
    private readonly int[] _clients = [.. Enumerable.Range(0, setup.Clients)];
    private readonly List<int[]> _rounds = [];

    /// <summary>The participants of each round so far.</summary>
    public IReadOnlyList<int[]> Rounds => _rounds;

    /// <summary>The participants of a round, ascending.</summary>
    /// <param name="round">Round, 1-based: the next one, or the last one again after it has failed.</param>
    /// <param name="models">The models; each client has its personal part, where there is one.</param>
    public int[] Next(int round, IModels models)
    {
        var (losses, common) = (new double[setup.Clients], models.Model);
        workers.ForEach(Portions.Of(_clients, setup.Data.Partition.Count, workers.Networks.Count), (client, objective) =>
        {
            using var scope = new VectorScope();
            var x = setup.HasPersonalPart ? models.PersonalModel(client)! : common;
            var f = setup.ObjectiveOf(objective, client);
            losses[client] = f.Loss(x, Batch.Full(f.SampleCount));
        });
        var chosen = ((ILossParticipation)setup.Participation).Participants(round, losses);
        _rounds.RemoveRange(round - 1, _rounds.Count - round + 1);
        _rounds.Add(chosen);
        return chosen;
    }

    /// <summary>The outcome of a round with what its losses cost: everybody received the model, and nobody got it twice.</summary>
    /// <param name="outcome">What the participants did.</param>
    /// <param name="bytes">Length of the model's message.</param>
    public RoundOutcome WithLosses(RoundOutcome outcome, long bytes) => outcome with
    {
        Scored = _clients,
        Receivers = _clients,
        BytesDown = [.. _clients.Select(_ => bytes)],
    };

    public void Save(BinaryWriter to)
    {
        to.Write(_rounds.Count);
        foreach (var chosen in _rounds)
        {
            to.Write(chosen.Length);
            Array.ForEach(chosen, to.Write);
        }
    }

    public void Load(BinaryReader from)
    {
        _rounds.Clear();
        for (var left = from.ReadInt32(); left > 0; left--)
            _rounds.Add([.. Enumerable.Range(0, from.ReadInt32()).Select(_ => from.ReadInt32())]);
    }
}
