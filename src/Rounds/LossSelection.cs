namespace Starling.Rounds;

/// <summary>Selects participants by the loss of the current model on each client's samples.</summary>
internal sealed class LossSelection(RunSetup setup, Workers workers, ILossParticipation policy)
{
    private readonly int[] _clients = [.. Enumerable.Range(0, setup.Clients)];

    /// <summary>The participants of each round so far.</summary>
    public List<int[]> Rounds { get; } = [];

    /// <summary>Returns the participants of a round, in ascending order.</summary>
    /// <param name="round">The next round, or the last one again after it has failed; 1-based.</param>
    /// <param name="models">The current models. A client with a personal part uses its own.</param>
    public int[] Select(int round, IModels models)
    {
        var (losses, global) = (new double[setup.Clients], models.Model);
        workers.ForEach(_clients, setup.Data.Partition.Count, (client, objective) =>
        {
            using var scope = new VectorScope();
            var x = setup.HasPersonalPart ? models.PersonalModel(client)! : global;
            var f = setup.ObjectiveOf(objective, client);
            losses[client] = f.Loss(x, Batch.Full(f.SampleCount));
        });
        var selected = policy.Participants(round, losses);
        Rounds.RemoveRange(round - 1, Rounds.Count - round + 1);
        Rounds.Add(selected);
        return selected;
    }

    /// <summary>Adds the traffic of the selection to a round: every client receives the model once, and reports its loss.</summary>
    /// <param name="modelBytes">The size of the broadcast.</param>
    public RoundOutcome WithLossReports(RoundOutcome outcome, long modelBytes) => outcome with
    {
        Scored = _clients,
        Receivers = _clients,
        BytesDown = Array.ConvertAll(_clients, _ => modelBytes),
    };

    public void Save(BinaryWriter to)
    {
        to.Write(Rounds.Count);
        foreach (var selected in Rounds)
        {
            to.Write(selected.Length);
            Array.ForEach(selected, to.Write);
        }
    }

    public void Load(BinaryReader from)
    {
        Rounds.Clear();
        for (var left = from.ReadInt32(); left > 0; left--)
            Rounds.Add([.. Enumerable.Range(0, from.ReadInt32()).Select(_ => from.ReadInt32())]);
    }
}
