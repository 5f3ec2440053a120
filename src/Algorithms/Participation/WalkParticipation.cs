using Starling.Algorithms.Topology;

namespace Starling.Algorithms.Participation;

/// <summary>
/// One client in a round, where a token is that walks over a graph and avoids clients that it visited often: SA-SRRW (Hu, Doshi, Eun,
/// "Accelerating distributed stochastic optimization via self-repellent random walks", ICLR 2024).
/// </summary>
internal sealed class WalkParticipation : IParticipation
{
    private const double LeastProbability = 1e-12;

    private readonly RandomKey _key;
    private readonly double[] _target, _visits;
    private readonly double _repulsion, _decay;
    private readonly (int To, double Probability)[][] _steps;
    private readonly Lock _gate = new();
    private readonly List<int> _path = [];
    private int _at;

    /// <summary>A walk.</summary>
    /// <param name="graph">Who is linked.</param>
    /// <param name="target">Share μ_i of the rounds that each client is to have, above 0; they sum to 1.</param>
    /// <param name="repulsion">How much visits repel, α; 0 is a Metropolis–Hastings walk.</param>
    /// <param name="decay">How fast old visits are forgotten, a: round n counts (n + 1)^(−a).</param>
    /// <param name="start">Where the token is before round 1, 0-based.</param>
    /// <param name="key">Random address of the experiment.</param>
    public WalkParticipation(Graph graph, double[] target, double repulsion, double decay, int start, RandomKey key)
    {
        (_target, _repulsion, _decay, _at, _key) = (target, repulsion, decay, start, key);
        _visits = [.. Enumerable.Repeat(1.0 / target.Length, target.Length)];
        _steps = [.. Enumerable.Range(0, target.Length).Select(i => Steps(graph, target, i))];
    }

    public static Kind<IParticipation, Population> Kind { get; } = new(
        "walk",
        "One client per round: the model follows a random walk on the graph in the topology section and avoids frequently visited clients.",
        [
            Option.NonNegative("repulsion", 0, "Strength α with which earlier visits repel the walk."),
            Option.Positive("decay", 0.8, "How fast old visits are forgotten: round n has weight (n + 1)^-decay.") with { Max = 1 },
            new("target", OptionKind.Numbers, "Target fraction of the rounds for each client. The values must sum to 1.")
            {
                Min = 0, MinExclusive = true, DefaultText = "1/N each",
            },
            Option.Count("start", 0, "The client that holds the model before round 1.", min: 0),
        ],
        Create)
    {
        Traits = [Trait.Server.Needed, Trait.GraphUse.Provided, Trait.SeveralParticipants.RuledOut("has one client per round")],
        Validate = Validate,
        IsMethod = true,
    };

    public int[] Participants(int round)
    {
        lock (_gate)
        {
            while (_path.Count < round)
                Step(_path.Count + 1);
            return [_path[round - 1]];
        }
    }

    public double Probability(int client) => _target[client];

    private static WalkParticipation Create(OptionValues o, Population population)
    {
        var (n, start) = (population.Clients, o.Integer("start"));
        double[] target = o.List<double>("target") is { } given ? [.. given] : [.. Enumerable.Repeat(1.0 / n, n)];
        if (target.Length != n)
            throw new InputException($"participation.target: there are {target.Length} values for {n} clients; give one per client.");
        if (Math.Abs(target.Sum() - 1) > 1e-9)
            throw new InputException($"participation.target: the values sum to {target.Sum()}; they must sum to 1.");
        if (start >= n)
            throw new InputException(
                $"participation.start: client {start} does not exist among {n} clients; use an integer from 0 to {n - 1}.");
        return new(population.Graph!, target, o.Number("repulsion"), o.Number("decay"), start, population.Key);
    }

    // P_ij = min(1/deg_i, μ_j/(μ_i deg_j)) for neighbours, and the rest stays; ascending by j.
    private static (int To, double Probability)[] Steps(Graph graph, double[] target, int i)
    {
        double Degree(int node) => graph.Neighbours(node).Count;
        var steps = graph.Neighbours(i)
            .Select(j => (To: j, Probability: Math.Min(1 / Degree(i), target[j] / (target[i] * Degree(j))))).ToList();
        var stay = 1 - steps.Sum(step => step.Probability);
        if (stay >= LeastProbability)
            steps.Add((i, stay));
        return [.. steps.OrderBy(step => step.To)];
    }

    private void Step(int n)
    {
        var steps = _steps[_at];
        var visits = Array.ConvertAll(steps, step => PortableMath.Log(_visits[step.To] / _target[step.To]));    // ln(x_j/μ_j)
        var least = visits.Min();
        var weights = steps.Zip(visits, (step, visited) => step.Probability * PortableMath.Exp(-_repulsion * (visited - least))).ToArray();
        var left = _key.AtRound(n).Stream(Purpose.Walk).NextDouble() * weights.Sum();
        var (next, passed) = (0, weights[0]);
        while (passed <= left && next < weights.Length - 1)
            passed += weights[++next];
        while (weights[next] == 0)
            next--;
        _at = steps[next].To;
        _path.Add(_at);
        var gain = PortableMath.Pow(n + 1, -_decay);
        for (var j = 0; j < _visits.Length; j++)
            _visits[j] += gain * ((j == _at ? 1 : 0) - _visits[j]);             // x_j ← x_j + (n + 1)^(−a)(1[j = c] − x_j)
    }

    private static void Validate(Validation v)
    {
        if (!v.HasServer)
            return;
        if (!v.IsGiven("topology"))
            v.Reject("topology", "missing; participation.kind: walk needs a topology, such as { kind: ring }");
        v.Forbid("this section simulates links to a server, but in a walk the model moves between nodes; remove it", "network");
        v.Declare(Trait.FixedGraph.Imposed, Trait.UndirectedGraph.Imposed, Trait.Edges.Imposed);
    }
}
