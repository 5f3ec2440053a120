namespace Starling.Training.Evaluation;

/// <summary>Promises that a vector stays unchanged until this is disposed, so that a GPU's worker loads it once. Thread-safe.</summary>
internal sealed class EvaluatedModel : IDisposable
{
    private static readonly ConditionalWeakTable<Vector, EvaluatedModel> _byVector = [];

    private readonly Vector _x;

    private EvaluatedModel(Vector x) => _x = x;

    /// <summary>Begins the promise, or returns null if a caller has made it already.</summary>
    public static EvaluatedModel? Hold(Vector x)
    {
        var held = new EvaluatedModel(x);
        return _byVector.TryAdd(x, held) ? held : null;
    }

    /// <summary>Returns the current promise for a vector, or null if it may change.</summary>
    public static EvaluatedModel? Find(Vector x) => _byVector.TryGetValue(x, out var held) ? held : null;

    public void Dispose() => _byVector.Remove(_x);
}
