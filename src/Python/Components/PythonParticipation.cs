using System.Runtime.InteropServices;
using System.Text.Json;
using Starling.Algorithms.Participation;

namespace Starling.Python.Components;

/// <summary>A <c>starling.Participation</c>. Unless it takes losses, one call selects the participants of many rounds.</summary>
internal class PythonParticipation : IParticipation
{
    private const int MaxRoundsPerCall = 256;
    private const int MaxIdsPerCall = 1 << 20;

    private readonly PythonComponent _component;
    private readonly Population _population;
    private readonly double?[] _probabilities;
    private readonly double[]? _assumedLosses;

    // Threads replace this reference atomically, and compute equal values.
    private Selections _known;

    private PythonParticipation(PythonComponent component, Population population, double[]? assumedLosses)
    {
        _component = component;
        _population = population;
        _assumedLosses = assumedLosses;
        _probabilities = component.CallInSetup(WorkerCall.ListProbabilities(component.Description, population.Clients))
            .Deserialize<double?[]>()!;
        _known = SelectRounds(component.CallInSetup, first: 1, CountRoundsFrom(1), assumedLosses);
    }

    public static Kind<IParticipation, Population> CreateKind(PythonProgram program, PythonDefinition kind)
    {
        var takesLosses = kind.Fault is null && kind.Content.GetProperty("takes_losses").GetBoolean();
        return new(kind.Name, kind.Summary, kind.Options, Create)
        {
            Place = kind.Place,
            Traits = takesLosses ? GuidedParticipation.LossTraits : [],
            Validate = takesLosses ? ValidateLosses : null,
        };

        IParticipation Create(OptionValues options, Population population) => takesLosses
            ? new ByLoss(new(program, kind, options), population)
            : new PythonParticipation(new(program, kind, options), population, assumedLosses: null);
    }

    public int[] Participants(int round)
    {
        var known = _known;
        if (round < known.First || round - known.First >= known.Rounds.Length)
            _known = known = SelectRounds(_component.Call, round, CountRoundsFrom(round), _assumedLosses);
        return known.Rounds[round - known.First];
    }

    public double Probability(int client) => _probabilities[client] ?? double.NaN;

    private static void ValidateLosses(Validation v)
    {
        var kind = $"participation.kind: {v.Component.Kind!.Name}";
        v.Forbid($"not supported with {kind}, which sends the model to all clients; remove it", "compression.down");
        v.Forbid($"simulated time does not cover the loss reports of {kind}; remove this section", "devices");
    }

    private int CountRoundsFrom(int round) =>
        Math.Clamp(Math.Min(_population.Rounds - round + 1, MaxIdsPerCall / _population.Clients), 1, MaxRoundsPerCall);

    private Selections SelectRounds(Func<WorkerCall, JsonElement> call, int first, int count, double[]? losses)
    {
        var keys = Enumerable.Range(first, count).Select(_population.Key.AtRound);
        var seeds = keys.Select(key => PythonComponent.DrawSeed(key, Purpose.Participation));
        var encoded = losses is null ? null : Convert.ToBase64String(MemoryMarshal.AsBytes(losses.AsSpan()));
        var answer = call(WorkerCall.SelectClients(_component.Description, _population.Clients, first, seeds, encoded));
        return new(first, answer.Deserialize<int[][]>()!);
    }

    private sealed record Selections(int First, int[][] Rounds);

    // Plans have no losses. They assume distinct positive ones, which a scheme can rank and normalise.
    private sealed class ByLoss(PythonComponent component, Population population)
        : PythonParticipation(component, population, AssumeLosses(population.Clients)), ILossParticipation
    {
        public int[] Participants(int round, IReadOnlyList<double> losses) =>
            SelectRounds(_component.Call, round, count: 1, [.. losses]).Rounds[0];

        private static double[] AssumeLosses(int clients) => [.. Enumerable.Range(0, clients).Select(i => 1 + ((double)i / clients))];
    }
}
