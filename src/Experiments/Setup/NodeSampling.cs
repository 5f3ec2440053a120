namespace Starling.Experiments.Setup;

/// <summary>
/// The test samples on which each node is evaluated with <c>evaluation.node_samples</c>. The nodes take consecutive parts of one
/// permutation, so that together they cover the test set evenly.
/// </summary>
internal sealed class NodeSampling(RunSetup setup, int samples)
{
    public const string Key = EvaluationDefaults.NodeSamples;

    /// <summary>The number of test samples for each node.</summary>
    public int Samples => samples;

    private int[] Order => field ??= new RandomKey(setup.Seed).Stream(Purpose.NodeSamples).NextPermutation(setup.Data.Test!.Count);

    /// <summary>Returns the sampling for a value of the key, or null if all samples are used, as by a task's own evaluate.</summary>
    public static NodeSampling? Create(RunSetup setup, int? samples) =>
        samples is { } count && CountNodes(setup) > 0 && count < setup.Data.Test!.Count
        && TaskMethods.GetListed(setup.Experiment)?.Contains("evaluate") != true
            ? new(setup, count)
            : null;

    /// <summary>Returns the number of nodes whose models are evaluated on the test set.</summary>
    public static int CountNodes(RunSetup setup) => AreNodesEvaluated(setup) ? setup.EvaluatedNodes.Length : 0;

    /// <summary>Whether the nodes' own models are evaluated.</summary>
    public static bool AreNodesEvaluated(RunSetup setup) =>
        setup is { IsGossip: true, Data.Test.Count: > 0 }
        && setup.Experiment is { HasAccuracy: true } or { Task: null or { HasLoss: true } };

    /// <summary>Returns a node's rows of the test set, which are the same in every evaluation.</summary>
    public int[] ListRows(int node)
    {
        var first = (long)node * samples;
        return [.. Enumerable.Range(0, samples).Select(i => Order[(first + i) % Order.Length])];
    }
}
