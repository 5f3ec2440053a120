using System.Collections.Concurrent;

namespace Starling.Algorithms.Compatibility;

/// <summary>The set of rules that a run follows. Only Experiments/Compatibility derives one from another. Thread-safe.</summary>
internal sealed record RunRules
{
    public static RunRules Current { get; } = new();

    /// <summary>The rules that decide how the content of a data file becomes samples.</summary>
    public static Rule[] Reading { get; } = [.. Enum.GetValues<Rule>().Where(rule => rule is > Rule.KnownReading and < Rule.CreatesGraphs)];

    /// <summary>A value that is equal for sets which load the same samples from the same files.</summary>
    public UInt128 ReadingKey => Missing & ToBits([.. Reading, Rule.HeldOutFiles]);

    /// <summary>What <see cref="Reject"/> has let pass, one sentence each. A derived set shares them with its source.</summary>
    public IReadOnlyList<string> Notes => [.. Faults?.Distinct().Select(fault => $"A new run would be rejected: {fault}") ?? []];

    private UInt128 Missing { get; init; }

    private ConcurrentQueue<string>? Faults { get; init; }

    public bool Has(Rule rule) => (Missing & ToBit(rule)) == 0;

    public RunRules With(params Rule[] rules) => this with { Missing = Missing & ~ToBits(rules) };

    public RunRules Without(params Rule[] rules) =>
        this with { Missing = Missing | ToBits(rules), Faults = rules.Contains(Rule.LaterChecks) ? [] : Faults };

    /// <summary>Rejects what earlier versions accepted. Without <see cref="Rule.LaterChecks"/>, it only keeps a note.</summary>
    /// <param name="fault">What is wrong, with its key or file, and the remedy.</param>
    public void Reject(string fault)
    {
        if (Has(Rule.LaterChecks))
            throw new InputException(fault);
        Faults!.Enqueue(fault);
    }

    private static UInt128 ToBits(Rule[] rules) => rules.Aggregate(UInt128.Zero, (bits, rule) => bits | ToBit(rule));

    private static UInt128 ToBit(Rule rule) => UInt128.One << (int)rule;
}
