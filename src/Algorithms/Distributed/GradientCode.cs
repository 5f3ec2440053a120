namespace Starling.Algorithms.Distributed;

/// <summary>
/// Who sends which combination of the gradients of N chunks of the data, and how any N − s of these combinations give the whole gradient:
/// Tandon, Lei, Dimakis, Karampatziakis, "Gradient coding: avoiding stragglers in distributed learning", ICML 2017.
/// </summary>
internal abstract class GradientCode
{
    /// <summary>Number of workers N, and of chunks.</summary>
    public int Workers { get; protected init; }

    /// <summary>How many may be missing, s.</summary>
    public int Tolerated { get; protected init; }

    /// <summary>The chunks that a worker combines, each with its factor B[w, c].</summary>
    public abstract IEnumerable<(int Chunk, double Factor)> Parts(int worker);

    /// <summary>The factors a_w with Σ a_w B[w, ·] = (1, …, 1).</summary>
    /// <param name="replies">The workers that have replied, each once.</param>
    /// <returns>A factor for each reply; null where the replies do not suffice.</returns>
    public abstract double[]? Decode(int[] replies);

    /// <summary>The whole gradient Σ_w a_w m_w.</summary>
    /// <param name="replies">The workers that have replied, each once.</param>
    /// <param name="messages">Their combinations m_w, each of shape (d).</param>
    /// <returns>Shape (d); null where the replies do not suffice.</returns>
    public Vector? Decode(int[] replies, IReadOnlyList<Vector> messages)
    {
        if (Decode(replies) is not { } a)
            return null;
        var gradient = messages[0].ZerosLike();
        foreach (var (factor, m) in a.Zip(messages))
            gradient.Add(factor, m);
        return gradient;
    }
}

/// <summary>Blocks of s + 1 workers, each of which sends the sum of all of its block's s + 1 chunks.</summary>
internal sealed class FractionalCode : GradientCode
{
    /// <exception cref="InputException">The workers do not fill the blocks.</exception>
    public FractionalCode(int workers, int tolerated)
    {
        (Workers, Tolerated) = (workers, tolerated);
        if (workers % (tolerated + 1) == 0)
            return;
        var allowed = Enumerable.Range(1, workers).Where(block => workers % block == 0).Select(block => block - 1);
        throw new InputException(
            $"algorithm.tolerated: {workers} workers cannot be divided into groups of {tolerated + 1}; use {string.Join(", ", allowed)}, "
                + "or code: cyclic.");
    }

    private int Blocks => Workers / (Tolerated + 1);

    public override IEnumerable<(int Chunk, double Factor)> Parts(int worker) =>
        Enumerable.Range(worker % Blocks * (Tolerated + 1), Tolerated + 1).Select(chunk => (chunk, 1.0));

    public override double[]? Decode(int[] replies)
    {
        var count = new int[Blocks];
        foreach (var worker in replies)
            count[worker % Blocks]++;
        return Array.TrueForAll(count, replies => replies > 0)
            ? Array.ConvertAll(replies, worker => 1.0 / count[worker % Blocks])
            : null;
    }
}
