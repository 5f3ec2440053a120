namespace Starling.Rounds.Selection;

/// <summary>Selects participants with Oort. Replaying the participants and their utilities restores its state.</summary>
internal sealed class UtilitySelection(RunSetup setup, Workers workers, Oort oort) : ClientSelection(setup, workers)
{
    private readonly int[] _samples = [.. Enumerable.Range(0, setup.Clients).Select(setup.Data.Partition.Count)
        .Select(n => (int)Math.Min(n, setup.Local.SamplesFor(n)))];

    private readonly long[] _durations = DurationsOf(setup);
    private readonly List<double[]> _reports = [];
    private double[] _pending = [];

    private OortSelector Selector => field ??= new(oort, _samples, _durations);

    public override int[] Select(int round, IModels models) =>
        SelectAmong(round, models, [.. Enumerable.Range(0, _samples.Length)], overSelection: 1);

    /// <summary>Like <see cref="Select"/>, with the arguments of <see cref="OortSelector.Select"/>.</summary>
    public int[] SelectAmong(int round, IModels models, int[] present, double overSelection)
    {
        // Real clients observe their losses while they train. Here they are computed first, before the server changes the model.
        var selected = Selector.Select(present, overSelection);
        _pending = new double[selected.Length];
        ForEach(round, selected, models, (client, f, x) =>
        {
            var utility = Selector.UtilityOf(client, f.SampleLosses(x));
            _pending[Array.BinarySearch(selected, client)] =
                double.IsFinite(utility) ? utility : throw new DivergedException("loss", client, round, null);
        });
        return selected;
    }

    /// <summary>Ends a round that may have lost updates. Their clients get the mean utility of the others.</summary>
    public void ReportArrivals(int[] selected, HashSet<int> arrived)
    {
        var mean = _pending.Where((_, place) => arrived.Contains(selected[place])).DefaultIfEmpty().Average();
        double[] utilities = [.. selected.Select((client, place) => arrived.Contains(client) ? _pending[place] : mean)];
        Rounds.Add(selected);
        _reports.Add(utilities);
        Selector.Report(selected, utilities);
    }

    public override RoundOutcome CompleteRound(int round, RoundOutcome outcome)
    {
        // A replayed round brings its utilities.
        var utilities = outcome.Utilities ?? _pending;
        _reports.Add(utilities);
        Selector.Report(outcome.Participants, utilities);
        return base.CompleteRound(round, outcome with { Utilities = utilities });
    }

    public override void Save(BinaryWriter to)
    {
        base.Save(to);
        _reports.ForEach(utilities => Array.ForEach(utilities, to.Write));
    }

    public override void Load(BinaryReader from)
    {
        base.Load(from);
        _reports.AddRange(Rounds.Select(participants => Array.ConvertAll(participants, _ => from.ReadDouble())));
        foreach (var (participants, utilities) in Rounds.Zip(_reports))
            Selector.Report(participants, utilities);
    }

    private static long[] DurationsOf(RunSetup setup)
    {
        if (setup.Time?.Times is not { } times)
            return new long[setup.Clients];
        var (up, down) = DryRun.Measure(setup).Rounds[0].First;
        return [.. Enumerable.Range(0, setup.Clients).Select(i => times.OfTypicalDispatch(i, down, up + RoundOutcome.BytesOfLoss))];
    }
}
