namespace Starling.Bench.Costs;

/// <summary>
/// What single gradients, kernels and encodings take in this process, one thread. Vectors come in turn from a ring as large as what ten
/// clients keep, which no core's own cache holds.
/// </summary>
internal sealed class UnitCosts
{
    private const int Ring = 64;
    private const int MaxSamples = 4096;
    private const int Repeats = 5;

    // What it makes is no fair input for it: nearly all zeros.
    private const string Selection = nameof(VectorStorage.KeepLargest);

    private static readonly Dictionary<string, Action<VectorStorage, VectorStorage, VectorStorage>> _kernels = new()
    {
        [nameof(VectorStorage.Copy)] = (z, x, _) => z.Copy(x),
        [nameof(VectorStorage.Fill)] = (z, _, _) => z.Fill(0),
        [nameof(VectorStorage.AddScaled)] = (z, x, _) => z.AddScaled(0.5f, x),
        [nameof(VectorStorage.Combine)] = (z, x, y) => z.Combine(0.5f, x, 0.5f, y),
        [nameof(VectorStorage.WeightedSum)] = (z, x, y) => z.WeightedSum([0.5f, 0.5f], [x, y]),
        [nameof(VectorStorage.Affine)] = (z, x, _) => z.Affine(0.5f, x, 0),
        [nameof(VectorStorage.Multiply)] = (z, x, y) => z.Multiply(x, y),
        [nameof(VectorStorage.Divide)] = (z, x, y) => z.Divide(x, y),
        [nameof(VectorStorage.Max)] = (z, x, y) => z.Max(x, y),
        [nameof(VectorStorage.Sqrt)] = (z, x, _) => z.Sqrt(x),
        [nameof(VectorStorage.Sign)] = (z, x, _) => z.Sign(0.5f, x),
        [nameof(VectorStorage.Floor)] = (z, x, _) => z.Floor(x),
        [nameof(VectorStorage.PowerOfTwo)] = (z, x, _) => z.PowerOfTwo(x),
        [Selection] = (z, x, _) => z.KeepLargest(z.Length / 100, x),
        [CountingStorage.StepWith(0)] = (z, _, _) => z.Step(0.5f, null, 0.5f, 0, null, null),
        [CountingStorage.StepWith(1)] = (z, x, _) => z.Step(0.5f, x, 0, 0, null, null),
        [CountingStorage.StepWith(2)] = (z, x, y) => z.Step(0.5f, x, 0, 0.5f, y, null),
        [CountingStorage.StepWith(3)] = (z, x, y) => z.Step(0.5f, x, 0, 0.5f, y, x),
        [nameof(VectorStorage.Dot)] = (z, x, _) => z.Dot(x),
        [nameof(VectorStorage.Norm1)] = (z, _, _) => z.Norm1(),
        [nameof(VectorStorage.AllFinite)] = (z, _, _) => z.AllFinite(),
    };

    private readonly FlatStorage[] _ring;
    private readonly FlatStorage _start;
    private readonly FlatStorage _target;
    private readonly ClientObjective _objective;
    private readonly int[] _order;
    private readonly Vector _x;
    private readonly Vector _g;

    /// <summary>Prepares the measurements.</summary>
    /// <param name="setup">Its model and data.</param>
    public UnitCosts(RunSetup setup)
    {
        var dim = setup.Architecture.Layout.Dim;
        (_start, _target) = ((FlatStorage)setup.Problem.X0.Storage, (FlatStorage)setup.Problem.X0.Clone().Storage);
        _ring = [.. Enumerable.Range(0, Ring).Select(_ => (FlatStorage)setup.Problem.X0.Clone().Storage)];
        var samples = setup.Data.Train.Count;
        _order = new RandomKey(setup.Seed).Stream(Purpose.EvaluationSample).NextPermutation(samples)[..Math.Min(MaxSamples, samples)];
        // A direction of two levels is counted as the gradients that it is made of.
        _objective = new ClientObjective(setup.Architecture with { Levels = null }, setup.Architecture.CreateNetwork(), setup.Data.Train)
            .Of(Enumerable.Range(0, setup.Data.Train.Count).ToArray());
        (_x, _g) = (setup.Problem.X0.Clone(), setup.Problem.X0.Clone());
    }

    /// <summary>Seconds that the counted work takes, where inputs are moved in a given way or not at all.</summary>
    public double Explain(WorkCount count, Perturbation? how) =>
        count.Kernels.Sum(kernel => kernel.Value * Kernel(kernel.Key))
        + count.Gradients.Sum(gradient => gradient.Value * Gradient(gradient.Key))
        + count.Descents.Sum(descent => descent.Value * Descent(descent.Key))
        + count.Losses.Sum(loss => loss.Value * Seconds(i => _objective.Loss(_x, BatchOf(loss.Key, i))))
        + count.Moves.Sum(move => move.Value * Move(move.Key, how!));

    /// <summary>Seconds that one vector takes to be written by an encoding, and to be read.</summary>
    public (double Write, double Read) Encoding(IEncoding encoding)
    {
        var bytes = new byte[encoding.Size(_g.Length)];
        return (Turn(vector => encoding.Write(vector.Values, bytes)), Turn(vector => encoding.Read(bytes, vector.Writable)));
    }

    // Per number that it goes over.
    private double Kernel(string name)
    {
        var kernel = _kernels[name];
        var operands = name == nameof(VectorStorage.WeightedSum) ? 2 : 1;
        foreach (var vector in _ring)
            vector.Copy(_start);
        return Turn((i, z) => kernel(name == Selection ? _target : z, _ring[(i + 1) % Ring], _ring[(i + 2) % Ring])) / ((long)_g.Length * operands);
    }

    // Seconds per vector of the ring.
    private double Turn(Action<FlatStorage> work) => Turn((_, vector) => work(vector));

    private double Turn(Action<int, FlatStorage> work) => Seconds(_ =>
    {
        for (var i = 0; i < Ring; i++)
            work(i, _ring[i]);
    }) / Ring;

    private double Gradient(int rows) => Seconds(i => _objective.Gradient(_x, BatchOf(rows, i), _g));

    // A gradient of inputs that are moved, less one of inputs as they are, per step that moves them.
    private double Move(int rows, Perturbation how)
    {
        var random = new RandomKey(0).Stream(Purpose.Perturbation);
        return Math.Max(0, Seconds(i => ((IObjective)_objective).Gradient(_x, BatchOf(rows, i), how, random, _g)) - Gradient(rows)) / how.Steps;
    }

    private double Descent(int rows) => Seconds(i => _objective.Descend(_x, BatchOf(rows, i), new Step(1e-6f)));

    private Batch BatchOf(int rows, int i) => new(_order, i * rows % (_order.Length - rows + 1), rows);

    /// <summary>Seconds of processor time that a piece of work takes, the median of several times.</summary>
    /// <param name="work">Gets the number of the time.</param>
    public static double Seconds(Action<int> work)
    {
        work(0);
        return Score.Median(Enumerable.Range(1, Repeats).Select(i =>
        {
            var start = Environment.CpuUsage.TotalTime;
            work(i);
            return (Environment.CpuUsage.TotalTime - start).TotalSeconds;
        }));
    }
}
