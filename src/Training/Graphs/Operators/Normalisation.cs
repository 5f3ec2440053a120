using Starling.Training.Graphs.Nodes;
using Starling.Training.Networks.Residual;

namespace Starling.Training.Graphs.Operators;

/// <summary>What BatchNorm and GroupNorm have in common.</summary>
/// <param name="Weight">A factor for each channel, or null.</param>
/// <param name="Bias">A shift for each channel, or null.</param>
/// <param name="GroupSize">The number of neighbouring channels that share their statistics.</param>
/// <param name="Epsilon">The number that is added to the variance.</param>
internal sealed record Normalisation(Operand? Weight, Operand? Bias, int GroupSize, double Epsilon)
{
    /// <summary>The buffers of BatchNorm, whose statistics cover the batch. Null for GroupNorm, whose statistics are per sample.</summary>
    public RunningStatistics? Running { get; init; }

    /// <summary>Whether it normalises with the running statistics, and leaves them unchanged.</summary>
    public bool UsesRunningStatistics { get; init; }

    /// <summary>Checks x, the weight and the bias, and returns the shape of x.</summary>
    public static ValueShape CheckInputs(IReadOnlyList<Operand?> inputs)
    {
        var x = GraphCheck.RequireFloats(inputs[0]);
        GraphCheck.Require(x.IsBatched && x.Rank >= 2, "its input needs a batch axis and channels");
        GraphCheck.RequireOptionalWeight(inputs[1], x.Channels);
        GraphCheck.RequireOptionalWeight(inputs[2], x.Channels);
        return x;
    }

    /// <summary>Adds the layer, which takes in a following residual addition and a following ReLU or other clamp.</summary>
    public void Lower<F>(Node node, Lowering lowering)
        where F : struct, IFloats<F>
    {
        List<Value> inputs = [lowering.Read(node.Input, ValueLayout.ChannelsLast)];
        var last = node;
        if (lowering.FindOnlyReader(last) is { Operator: AddOperator } add && FindResidual(add, node, lowering) is { } residual)
        {
            inputs.Add(lowering.Read(residual, ValueLayout.ChannelsLast));
            last = lowering.Fuse(add);
        }

        var bounds = new Bounds(float.NegativeInfinity, float.PositiveInfinity);
        if (lowering.FindOnlyReader(last) is { Operator: IClamp clamp } activation)
        {
            bounds = new(clamp.Low, clamp.High);
            last = lowering.Fuse(activation);
        }

        lowering.Add(new NormalisationLayer<F>(lowering.CreateResult(last, ValueLayout.ChannelsLast), [.. inputs], this, bounds));
    }

    private static Operand? FindResidual(Node add, Node node, Lowering lowering) =>
        add.Inputs.FirstOrDefault(operand => lowering.IsComputed(operand!) && operand!.Shape.HasSameAxes(node.Shape));
}

/// <summary>The buffers of a BatchNorm layer. Each may be null.</summary>
/// <param name="Mean">The running mean of each channel.</param>
/// <param name="Variance">The running variance of each channel.</param>
/// <param name="Counter">The number of batches so far.</param>
/// <param name="Momentum">The weight of a batch, or null for the mean over all counted batches.</param>
internal sealed record RunningStatistics(Operand? Mean, Operand? Variance, Operand? Counter, float? Momentum)
{
    /// <summary>Adds a batch to the buffers in the pass's target.</summary>
    /// <param name="pass">The pass.</param>
    /// <param name="means">The batch's mean of each channel.</param>
    /// <param name="variances">Its biased variances.</param>
    /// <param name="count">The numbers per channel in the batch.</param>
    public void Update(in Pass pass, ReadOnlySpan<float> means, ReadOnlySpan<float> variances, int count)
    {
        double weight = Momentum ?? 0;
        if (Counter is not null)
        {
            var batches = ++Counter.FindTarget(pass)[0];
            if (pass.IsCumulative || Momentum is null)
                weight = 1 / batches;
        }

        if (Mean is null || Variance is null)
            return;
        var mean = Mean.FindTarget(pass);
        var variance = Variance.FindTarget(pass);
        for (var c = 0; c < mean.Length; c++)
        {
            mean[c] = (float)(((1 - weight) * mean[c]) + (weight * means[c]));
            variance[c] = (float)(((1 - weight) * variance[c]) + (weight * variances[c] * count / Math.Max(1, count - 1)));
        }
    }
}
