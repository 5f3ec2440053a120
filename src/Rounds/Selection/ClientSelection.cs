namespace Starling.Rounds.Selection;

/// <summary>Selects participants by what clients report during training, and records the choice for checkpoints.</summary>
internal abstract class ClientSelection(RunSetup setup, Workers workers) : RoundExtension
{
    /// <summary>The participants of each round so far.</summary>
    public List<int[]> Rounds { get; } = [];

    /// <summary>Creates an experiment's selection. Returns null if participants are a function of the round alone.</summary>
    public static ClientSelection? Create(RunSetup setup, Workers workers) => setup.Participation switch
    {
        Oort oort => new UtilitySelection(setup, workers, oort),
        ILossParticipation policy => new LossSelection(setup, workers, policy),
        _ => null,
    };

    /// <summary>Returns the participants of a round, in ascending order.</summary>
    /// <param name="round">The next round, or the last one again after it has failed; 1-based.</param>
    /// <param name="models">The current models.</param>
    public abstract int[] Select(int round, IModels models);

    public override RoundOutcome CompleteRound(int round, RoundOutcome outcome)
    {
        Rounds.Add(outcome.Participants);
        return outcome;
    }

    public override void Save(BinaryWriter to)
    {
        to.Write(Rounds.Count);
        foreach (var selected in Rounds)
        {
            to.Write(selected.Length);
            Array.ForEach(selected, to.Write);
        }
    }

    public override void Load(BinaryReader from)
    {
        for (var left = from.ReadInt32(); left > 0; left--)
            Rounds.Add([.. Enumerable.Range(0, from.ReadInt32()).Select(_ => from.ReadInt32())]);
    }

    /// <summary>Lets clients evaluate the current model in parallel. A client with a personal part uses its own.</summary>
    /// <param name="clients">The clients, in ascending order.</param>
    /// <param name="evaluate">Receives a client, its objective and its model.</param>
    protected void ForEach(int round, int[] clients, IModels models, Action<int, ClientObjective, Vector> evaluate)
    {
        var (global, now) = (models.Model, setup.At(round));
        workers.ForEach(clients, setup.Data.Partition.Count, (client, objective) =>
        {
            using var scope = new VectorScope();
            evaluate(client, now.ObjectiveOf(objective, client), setup.HasPersonalPart ? models.PersonalModel(client)! : global);
        });
    }
}
