namespace Starling.Training.Objectives.Levels;

/// <summary>
/// A problem with two levels, min over x of (1/N) Σ f_i(x, y*(x)) with y*(x) = argmin over y of (1/N) Σ g_i(x, y): f_i is the loss of a
/// client's upper samples, g_i that of its training samples as the upper level changes it. Parameters are z = (x, y, u), and in place of a
/// gradient stands a direction D_i(z), whose mean over clients is 0 at the optimum, or with a penalty λ within O(1/λ) of it.
/// </summary>
/// <param name="upper">What the upper level learns.</param>
/// <param name="rate">How much faster x moves than the other blocks, ρ.</param>
/// <param name="penalty">λ; null: u is an adjoint, which takes second derivatives.</param>
/// <param name="model">The model whose parameters are y, or x and y.</param>
internal sealed class BilevelObjective(IUpperLevel upper, double rate, double? penalty, Architecture model)
{
    private readonly LevelBlocks _blocks = LevelBlocks.From(LayoutOf(upper, model.Layout));
    private readonly int _offset = upper.Tensor?.Length ?? 0;

    /// <summary>The model without the upper level's tensor and without u.</summary>
    public Architecture Model => model;

    /// <summary>The model on z.</summary>
    public Architecture Architecture
    {
        get
        {
            var (offset, length) = (_offset, model.Layout.Dim);
            return model with
            {
                Layout = LayoutOf(upper, model.Layout),
                Initial =
                [
                    .. upper.Tensor is { } tensor ? [Initialiser.Constant((float)tensor.Start)] : Array.Empty<InitialValues>(),
                    .. model.Initial,
                    .. upper.Lower.Select(_ => Initialiser.Constant(0)),
                ],
                CreateNetwork = () => new PartNetwork(model.CreateNetwork(), offset, length),
                WriteModule = model.WriteModule is { } write ? (path, z) => write(path, z[offset..(offset + length)]) : null,
                Levels = this,
                Layers = [],
            };
        }
    }

    /// <summary>The parameters z that a run begins with.</summary>
    /// <param name="own">Those of the model.</param>
    public float[] Start(float[] own)
    {
        var z = new float[_blocks.P + (2 * _blocks.Q)];
        z.AsSpan(0, _offset).Fill((float)(upper.Tensor?.Start ?? 0));
        own.CopyTo(z, _offset);
        if (penalty is not null)
            z.AsSpan(_blocks.P, _blocks.Q).CopyTo(z.AsSpan(_blocks.P + _blocks.Q));
        return z;
    }

    /// <summary>into ← D_i(z), both of shape (d).</summary>
    /// <param name="z">The parameters.</param>
    /// <param name="batch">ℓ_i: the samples of the mean.</param>
    /// <param name="f">f_i: all upper samples of the client.</param>
    /// <param name="client">Client i, 0-based.</param>
    /// <param name="into">Receives the direction.</param>
    /// <exception cref="NotFiniteNumberException">A loss is infinite or NaN.</exception>
    public void Direction(Vector z, in MeanLoss batch, in MeanLoss f, int client, Vector into)
    {
        using var scope = new VectorScope();
        var (ofF, ofG) = (z.Empty(), LowerGradient(z, batch, client));
        f.Gradient(z, ofF);
        var (fx, fy, gx, gy) = (_blocks.X(ofF), _blocks.Y(ofF), _blocks.X(ofG), _blocks.Y(ofG));
        var (dx, dy, du) = (_blocks.X(into), _blocks.Y(into), _blocks.U(into));
        if (penalty is { } lambda)
        {
            var atU = LowerGradient(With(z, _blocks.U(z)), batch, client);
            dx.Set(rate * (fx + (lambda * (gx - _blocks.X(atU)))));     // ρ(∇_x f + λ(∇_x g(x, y) − ∇_x g(x, u)))
            dy.SetSum(gy, 1 / lambda, fy);                              // ∇_y g(x, y) + ∇_y f/λ
            du.Set(_blocks.Y(atU));                                     // ∇_y g(x, u)
            return;
        }

        var product = Product(z, batch, client);
        dx.Set(rate * (fx - _blocks.X(product)));                       // ρ(∇_x f − ∇²_xy g u)
        dy.Set(gy);                                                     // ∇_y g
        du.SetSum(_blocks.Y(product), -1, fy);                          // ∇²_yy g u − ∇_y f
    }

    // (∇²_xy g u, ∇²_yy g u), as a difference of gradients: that is the rule, and no network needs a second derivative.
    private Vector Product(Vector z, in MeanLoss batch, int client)
    {
        var (y, u) = (_blocks.Y(z), _blocks.U(z));
        var h = (float)((1 + Math.Sqrt(y.Dot(y))) / (128 * Math.Sqrt(u.Dot(u))));
        if (!float.IsFinite(h))
            return z.ZerosLike();                                       // u is 0
        var (ahead, behind) = (With(z, Vector.Combine(1, y, h, u)), With(z, Vector.Combine(1, y, -h, u)));
        return (LowerGradient(ahead, batch, client) - LowerGradient(behind, batch, client)) / (2.0 * h);
    }

    // ∇g_i(x, y).
    private Vector LowerGradient(Vector z, in MeanLoss batch, int client)
    {
        var g = z.Empty();
        batch.Gradient(z, g);
        upper.Complete(_blocks, z, batch, client, g);
        return g;
    }

    private Vector With(Vector z, Vector y)
    {
        var other = z.Clone();
        _blocks.Y(other).Set(y);
        return other;
    }

    private static ParameterLayout LayoutOf(IUpperLevel upper, ParameterLayout model)
    {
        var layout = new ParameterLayout();
        if (upper.Tensor is { } tensor)
            layout.Add(tensor.Name, tensor.Length);
        foreach (var slot in model.Slots)
            layout.Add(slot.Name, [.. slot.Shape]);
        foreach (var slot in upper.Lower)
            layout.Add(LevelBlocks.Adjoint + slot.Name, [.. slot.Shape]);
        return layout;
    }
}
