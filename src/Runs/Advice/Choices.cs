using Starling.Timing.Clients;
using Starling.Timing.Links;

namespace Starling.Runs.Advice;

/// <summary>A way to train over links.</summary>
/// <param name="Steps">Local steps between two exchanges, H.</param>
/// <param name="Word">The pattern, as <c>network.all_reduce</c> names it.</param>
/// <param name="Root">The client that adds up in a star, 0-based.</param>
/// <param name="Quorum">Updates for which a server at the root waits; null: all.</param>
internal sealed record Choice(int Steps, string Word, int Root = 0, int? Quorum = null)
{
    /// <summary>The pattern in tables, such as <c>ring</c> or <c>server 3</c>.</summary>
    public string Pattern => Word != Choices.Star ? Word : Quorum is null ? $"server {Root}" : $"server {Root}, quorum {Quorum}";
}

/// <summary>The ways in which an experiment can train over links, each as an experiment and as a clock without training.</summary>
internal sealed class Choices
{
    /// <summary>The pattern in which one client adds up.</summary>
    public const string Star = "star";

    private readonly RunSetup _setup;
    private readonly Experiment _file;
    private readonly MeasuredLinks? _links;
    private readonly AdviceFiles _files;
    private readonly DryRun _lengths;
    private readonly Dictionary<(int Steps, bool HasSites), ClientTimes> _times = [];

    /// <param name="file">The experiment as its file has it, with <c>local.steps</c> and <c>devices</c>.</param>
    /// <param name="setup">The same, loaded.</param>
    /// <param name="links">The links; null: those of section <c>network</c>.</param>
    /// <param name="files">Where files are written. The table of links must exist before a clock runs.</param>
    /// <param name="rounds">Most rounds for which a clock runs.</param>
    public Choices(Experiment file, RunSetup setup, MeasuredLinks? links, AdviceFiles files, int rounds)
    {
        (_file, _setup) = (file, setup);
        (_links, _files) = (links, files);
        _lengths = DryRun.Measure(setup with { Experiment = setup.Experiment with { Rounds = rounds } });
    }

    /// <summary>The quorums to try, N − 1 down to ⌈N/2⌉; none where everybody is needed, or links are not known pair by pair.</summary>
    public IEnumerable<int> Quorums =>
        _links is null || _setup.NeedsFullParticipation || _setup.NeedsProbabilities || _setup.Privacy is not null
            ? []
            : Enumerable.Range((Clients + 1) / 2, Clients / 2).Reverse();

    /// <summary>Number of clients N.</summary>
    public int Clients => _setup.Clients;

    /// <summary>Rounds of H steps that hold as many steps as some rounds of a file do.</summary>
    public static int RoundsOf(Experiment file, int rounds, int steps) =>
        (int)Math.Min(int.MaxValue, (((long)rounds * file.Local.Steps!.Value) + steps - 1) / steps);

    /// <summary>All patterns that wait for everybody.</summary>
    public IEnumerable<Choice> With(int steps)
    {
        yield return new(steps, "ring");
        if (_file.Compression.Up.Kind != "none")
            yield break;
        if (int.IsPow2(Clients))
            yield return new(steps, "halving");
        if (_file.Network?.Sites?.DistinctBy(site => site.Integer("clients")).Count() == 1)
            yield return new(steps, "hierarchical");
        for (var root = 0; root < Clients && (_links is not null || _file.Network?.Sites is null); root++)
            yield return new(steps, Star, root);
    }

    /// <summary>The experiment with H steps a round and no clock, as long as the file's in steps.</summary>
    public Experiment Untimed(int steps) => _file with
    {
        Name = $"steps-{steps}",
        Rounds = RoundsOf(_file, _file.Rounds, steps),
        Local = _file.Local with { Steps = steps },
        Devices = null,
        Network = null,
        Schedule = null,
        Availability = null,
        Evaluation = _file.Evaluation with
        {
            Every = _file.Evaluation.Every > 1 ? RoundsOf(_file, _file.Evaluation.Every, steps) : 1,
            StopAtAccuracy = null,
            StopAtSeconds = null,
        },
        Output = _file.Output with { Directory = _files.Folder },
    };

    /// <summary>The experiment of a choice. That of a quorum reads server.csv, which is written for it.</summary>
    public Experiment Timed(Choice choice)
    {
        var experiment = Untimed(choice.Steps) with { Devices = _file.Devices };
        if (choice.Quorum is not { } quorum)
            return experiment with { Network = NetworkOf(choice) with { AllReduce = choice.Word, Root = choice.Root } };
        var (table, up, down) = _links!.ServerAt(choice.Root);
        AtomicFile.Write(_files.Server, table);
        var rounds = _file.Catalogue.Schedules.Named("rounds");
        return experiment with
        {
            Name = $"steps-{choice.Steps}-quorum-{quorum}",
            Network = NetworkIn(_files.Server, "trace", new(new(up), new(down), "fifo")),
            Schedule = new(rounds.Name, new("none", OptionValues.None), 0, rounds.Values(("wait_for", (long)quorum), ("late", "use"))),
        };
    }

    /// <summary>The rounds of a choice, without an end: those of <c>starling time</c> for its experiment.</summary>
    public IEnumerable<Aggregation> Clock(Choice choice)
    {
        var sites = NetworkOf(choice).Sites is { } places ? Site.Read(places, Clients) : null;
        var pattern = AllReduce.From(choice.Word, Clients, sites, _file.Compression.Up.Kind != "none", choice.Root);
        var schedule = choice.Quorum is null ? new AllReduceSchedule(TimesOf(choice), pattern, sites) : TimeOf(Timed(choice)).NewSchedule();
        for (var clock = new DrySchedule(_setup, _lengths, schedule); ;)
            yield return clock.Next();
    }

    /// <summary>Whether the duration of every round after the first depends only on when the clients begin it.</summary>
    public bool IsRegular(Choice choice) =>
        choice.Quorum is null && NetworkOf(choice).Sites is null && TimesOf(choice).IsRegular
        && _lengths.Rounds.Skip(1).DistinctBy(round => round.InStep).Count() == 1;

    // The table has N² lines, so it is read once for all patterns and all numbers of steps.
    private ClientTimes TimesOf(Choice choice)
    {
        var key = (choice.Steps, HasSites: NetworkOf(choice).Sites is not null);
        lock (_times)
        {
            if (_times.TryGetValue(key, out var times))
                return times;
            var links = _times.FirstOrDefault(known => known.Key.HasSites == key.HasSites).Value;
            return _times[key] = links is null
                ? TimeOf(Timed(choice)).Times!
                : new(TimeOf(Untimed(choice.Steps) with { Devices = _file.Devices }).Times!, links);
        }
    }

    private TimeSetup TimeOf(Experiment experiment) =>
        TimeSetup.Create(experiment, new(Clients, _file.Rounds, new(_file.Seed)), _setup.Participation, _setup.Data.Partition.Count)!;

    // Links between pairs do not say which of them share a line.
    private NetworkSection NetworkOf(Choice choice) =>
        _links is null || choice.Word == "hierarchical" ? _file.Network! : NetworkIn(_files.Links, "edges", new(null, null, "fifo"));

    private NetworkSection NetworkIn(string path, string kind, ServerSection server) =>
        new(kind, _file.Network?.Jitter ?? 0, server, _file.Catalogue.Networks.Named(kind).Values(("path", path)));
}
