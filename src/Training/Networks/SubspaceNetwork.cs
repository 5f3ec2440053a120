namespace Starling.Training.Networks;

/// <summary>The subspace that k columns U span, with the loss ‖x − UUᵀx‖² of a sample x: how far it lies from there.</summary>
/// <param name="features">Features of a sample.</param>
/// <param name="components">Columns k of U, which has the shape (features, k).</param>
internal sealed class SubspaceNetwork(int features, int components) : INetwork
{
    private double[] _loaded = [];
    private int _count;

    public int Capacity => 1024;

    public void Load(Dataset data, ReadOnlySpan<int> rows)
    {
        _count = rows.Length;
        if (_loaded.Length < _count * features)
            _loaded = new double[_count * features];
        data.GatherDouble(rows, _loaded.AsSpan(0, _count * features));
    }

    // ∇ = −2(Xᵀ(RU) + RᵀP) with P = XU and R = X − PUᵀ, sample by sample.
    public void Gradient(Vector x, float scale, bool accumulate, Vector into)
    {
        using var scope = new VectorScope();
        var (u, gradient) = (Widened(x), new double[features * components]);
        var (p, ru, r) = (new double[components], new double[components], new double[features]);
        for (var i = 0; i < _count; i++)
        {
            var sample = _loaded.AsSpan(i * features, features);
            Project(u, sample, p);
            if (!double.IsFinite(Rest(u, sample, p, r)))
                throw new NotFiniteNumberException("The loss is not finite.");
            Project(u, r, ru);
            for (var f = 0; f < features; f++)
            {
                var row = gradient.AsSpan(f * components, components);
                for (var c = 0; c < row.Length; c++)
                    row[c] -= 2 * ((sample[f] * ru[c]) + (r[f] * p[c]));
            }
        }

        var sum = x.Like(Array.ConvertAll(gradient, value => (float)(scale * value)));
        if (accumulate)
            into.Add(sum);
        else
            into.Set(sum);
    }

    public void Descend(Vector y, in Step step) => this.DescendByGradient(y, step, _count);

    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start)
    {
        var (u, sample, p, r) = (Widened(x), new double[features], new double[components], new double[features]);
        for (var i = 0; i < rows.Length; i++)
        {
            data.GatherDouble(rows.Slice(i, 1), sample);
            Project(u, sample, p);
            into.Losses[start + i] = Rest(u, sample, p, r);
        }
    }

    private static double[] Widened(Vector x) => Array.ConvertAll(x.ToArray(), value => (double)value);

    // p ← Uᵀx
    private void Project(double[] u, ReadOnlySpan<double> x, double[] p)
    {
        Array.Clear(p);
        for (var f = 0; f < x.Length; f++)
        {
            var row = u.AsSpan(f * components, components);
            for (var c = 0; c < row.Length; c++)
                p[c] += row[c] * x[f];
        }
    }

    // r ← x − Up, and ‖r‖².
    private double Rest(double[] u, ReadOnlySpan<double> x, double[] p, double[] r)
    {
        var square = 0.0;
        for (var f = 0; f < features; f++)
        {
            r[f] = x[f];
            for (var c = 0; c < components; c++)
                r[f] -= u[(f * components) + c] * p[c];
            square += r[f] * r[f];
        }

        return square;
    }
}
