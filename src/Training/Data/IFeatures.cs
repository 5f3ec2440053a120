namespace Starling.Training.Data;

/// <summary>The features of a dataset. They are stored in the smallest type that fits and converted when they are used.</summary>
internal interface IFeatures
{
    /// <summary>Number of samples.</summary>
    int Count { get; }

    /// <summary>Memory used by the features, in bytes.</summary>
    long Bytes { get; }

    /// <summary>Copies the given rows into a buffer, in row-major order.</summary>
    void Gather(ReadOnlySpan<int> rows, Span<float> into);

    /// <summary>Copies the given rows into a buffer, as double.</summary>
    void Gather(ReadOnlySpan<int> rows, Span<double> into);

    /// <summary>Returns only the given rows, in the given order.</summary>
    IFeatures Subset(ReadOnlySpan<int> rows);

    /// <summary>The same features, normalised.</summary>
    /// <exception cref="InputException">A normalised feature overflows float32.</exception>
    IFeatures Normalised(Normalisation by);

    /// <summary>Adds type and content to a hash.</summary>
    void AddTo(IncrementalHash hash);
}
