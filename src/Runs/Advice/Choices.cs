using Starling.Timing.Clients;
using Starling.Timing.Links;

namespace Starling.Reports.Advice;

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

    /// <summary>The file of links in the folder.</summary>
    public const string LinkFile = "links.csv";

    private readonly RunSetup _setup;
    private readonly Experiment _file;
    private readonly MeasuredLinks? _links;
    private readonly string _folder;
    private readonly DryRun _lengths;
    private readonly Dictionary<(int Steps, bool HasSites), ClientTimes> _times = [];

    /// <param name="file">The experiment as its file has it, with <c>local.steps</c> and <c>devices</c>.</param>
    /// <param name="setup">The same, loaded.</param>
    /// <param name="links">The links; null: those of section <c>network</c>.</param>
    /// <param name="folder">Full path of the folder for the files of links; it has <see cref="LinkFile"/> before a clock runs.</param>
    /// <param name="rounds">Most rounds for which a clock runs.</param>
    public Choices(Experiment file, RunSetup setup, MeasuredLinks? links, string folder, int rounds)
    {
        (_file, _setup) = (file, setup);
        (_links, _folder) = (links, folder);
        _lengths = DryRun.Of(setup with { Experiment = setup.Experiment with { Rounds = rounds } });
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
        Output = _file.Output with { Directory = _folder },
    };

    /// <summary>The experiment of a choice. That of a quorum reads server.csv, which is written for it.</summary>
    public Experiment Timed(Choice choice)
    {
        var experiment = Untimed(choice.Steps) with { Devices = _file.Devices };
        if (choice.Quorum is not { } quorum)
            return experiment with { Network = NetworkOf(choice) with { AllReduce = choice.Word, Root = choice.Root } };
        var (table, up, down) = _links!.ServerAt(choice.Root);
        AtomicFile.Write(Path.Combine(_folder, "server.csv"), table);
        var rounds = _file.Catalogue.Schedules.Named("rounds");
        return experiment with
        {
            Name = $"steps-{choice.Steps}-quorum-{quorum}",
            Network = NetworkIn("server.csv", "trace", new(new(up), new(down), "fifo")),
            Schedule = new(rounds.Name, new("none", OptionValues.None), 0, rounds.Values(("wait_for", (long)quorum), ("late", "use"))),
        };
    }

    /// <summary>The rounds of a choice, without an end: those of <c>starling time</c> for its experiment.</summary>
    public IEnumerable<Aggregation> Clock(Choice choice)
    {
        var sites = NetworkOf(choice).Sites is { } places ? Site.Of(places, Clients) : null;
        var pattern = AllReduce.Of(choice.Word, Clients, sites, _file.Compression.Up.Kind != "none", choice.Root);
        var schedule = choice.Quorum is null ? new AllReduceSchedule(TimesOf(choice), pattern, sites) : TimeOf(choice).NewSchedule();
        for (var clock = new DrySchedule(_setup, _lengths, schedule); ;)
            yield return clock.Next();
    }

    // Read once for all patterns: the table has N² lines.
    private ClientTimes TimesOf(Choice choice)
    {
        var key = (choice.Steps, NetworkOf(choice).Sites is not null);
        return _times.TryGetValue(key, out var times) ? times : _times[key] = TimeOf(choice).Times!;
    }

    private TimeSetup TimeOf(Choice choice) =>
        TimeSetup.Of(Timed(choice), new(Clients, _file.Rounds, new(_file.Seed)), _setup.Participation, _setup.Data.Partition.Count)!;

    // Links between pairs do not say which of them share a line.
    private NetworkSection NetworkOf(Choice choice) =>
        _links is null || choice.Word == "hierarchical" ? _file.Network! : NetworkIn(LinkFile, "edges", new(null, null, "fifo"));

    private NetworkSection NetworkIn(string name, string kind, ServerSection server) =>
        new(kind, _file.Network?.Jitter ?? 0, server, _file.Catalogue.Networks.Named(kind).Values(("path", Path.Combine(_folder, name))));
}
