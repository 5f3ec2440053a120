namespace Starling.Training.Networks;

/// <summary>A network that sees a part of the parameters: the others have no influence on the loss, and a gradient of 0.</summary>
/// <param name="network">The network.</param>
/// <param name="offset">Where its parameters begin.</param>
/// <param name="length">How many it has.</param>
internal sealed class PartNetwork(INetwork network, int offset, int length) : INetwork
{
    private int _loaded;

    public int Capacity => network.Capacity;

    public int BatchCapacity => network.BatchCapacity;

    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        _loaded = rows.Length;
        network.Load(data, rows);
    }

    public void Gradient(Vector x, float scale, bool accumulate, Vector into)
    {
        using var scope = new VectorScope();
        if (!accumulate)
            into.Storage.Fill(0);
        network.Gradient(x.Slice(offset, length), scale, accumulate, into.Slice(offset, length));
    }

    public void Descend(Vector y, in Step step) => this.DescendByGradient(y, step, _loaded);

    public ReadOnlySpan<float> Perturb(Vector x, Perturbation how, RandomStream? random)
    {
        using var scope = new VectorScope();
        return network.Perturb(x.Slice(offset, length), how, random);
    }

    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        using var scope = new VectorScope();
        network.Evaluate(x.Slice(offset, length), data, rows, into, start);
    }
}
