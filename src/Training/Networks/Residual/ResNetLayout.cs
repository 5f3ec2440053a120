namespace Starling.Training.Networks.Residual;

/// <summary>The offsets of the tensors of a convolution and its normalisation in the whole model.</summary>
/// <param name="Shape">The convolution.</param>
/// <param name="Weights">The offset of its weights.</param>
/// <param name="Norm">The offset of the normalisation's weight, which its bias follows.</param>
/// <param name="Buffers">The offset of BatchNorm's running mean, running variance and counter, or null for GroupNorm.</param>
internal sealed record UnitLayout(ConvolutionShape Shape, int Weights, int Norm, int? Buffers)
{
    /// <summary>The number of groups of GroupNorm.</summary>
    public const int Groups = 2;
}

/// <summary>A residual block. It has a unit on its shortcut only if it changes the shape of the map.</summary>
internal sealed record BlockLayout(UnitLayout First, UnitLayout Second, UnitLayout? Shortcut);

/// <summary>The layers of a ResNet before its classifier.</summary>
/// <param name="Stem">The first convolution.</param>
/// <param name="IsPooled">Whether 3×3 max pooling with stride 2 follows it.</param>
/// <param name="Blocks">The residual blocks.</param>
internal sealed record ResNetLayout(UnitLayout Stem, bool IsPooled, IReadOnlyList<BlockLayout> Blocks)
{
    // Each output of a convolution is kept before and after its normalisation, so these take 160 MB.
    private const long MaxOutputs = 20_000_000;

    /// <summary>The number of samples that a network computes at a time, unless BatchNorm needs more.</summary>
    public int Capacity => (int)Math.Clamp(MaxOutputs / OutputsPerSample, 1, 128);

    private long OutputsPerSample => Units.Sum(unit => (long)unit.Shape.Output.Size);

    /// <summary>Estimates the memory of a network: two copies of each output, and about as much as one for deltas and patches.</summary>
    public long EstimateBytes(int samples) => 3L * sizeof(float) * OutputsPerSample * samples;

    /// <summary>The units in the order of the parameters.</summary>
    public IEnumerable<UnitLayout> Units =>
        Blocks.SelectMany(block => (UnitLayout?[])[block.First, block.Second, block.Shortcut]).OfType<UnitLayout>().Prepend(Stem);

    /// <summary>Returns the layout with each unit replaced, in the order of the parameters.</summary>
    public ResNetLayout Select(Func<UnitLayout, UnitLayout> map) => new(
        map(Stem), IsPooled,
        [.. Blocks.Select(block => new BlockLayout(map(block.First), map(block.Second), block.Shortcut is { } unit ? map(unit) : null))]);
}
