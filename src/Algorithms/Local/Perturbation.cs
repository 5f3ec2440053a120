using System.Buffers;

namespace Starling.Algorithms.Local;

/// <summary>Writes ∂loss/∂inputs at the inputs as they are now, shape (rows, features).</summary>
internal delegate void InputGradient(Span<float> into);

/// <summary>
/// How inputs x are moved against a model, within a distance ρ: in one step as FGSM (Goodfellow, Shlens, Szegedy, ICLR 2015), in several as
/// PGD (Madry, Makelov, Schmidt, Tsipras, Vladu, ICLR 2018).
/// </summary>
internal sealed class Perturbation
{
    private readonly Range[] _ranges;
    private readonly bool _isRound;
    private readonly bool _startsAtRandom;

    /// <summary>Follows a section <c>adversarial</c>.</summary>
    /// <param name="key">Its dotted key, for messages.</param>
    /// <param name="section">Its options.</param>
    /// <param name="normalisation">The numbers of <c>data.normalise</c>, by which distances and bounds become those of the inputs; null:
    /// the inputs are as in the data.</param>
    /// <exception cref="InputException">A ball would be none after normalisation.</exception>
    public Perturbation(string key, OptionValues section, OptionValues? normalisation)
    {
        (_isRound, Steps, _startsAtRandom) = (section.Text("norm") == "l2", section.Integer("steps"), section["random_start"] is true);
        var means = normalisation?.List<double>("mean") ?? [0.0];
        var deviations = normalisation?.List<double>("deviation") ?? [1.0];
        if (_isRound && deviations.Distinct().Count() > 1)
        {
            throw new InputException(
                $"{key}.norm: data.normalise scales each feature differently, which distorts an l2 ball; use linf.");
        }

        _ranges = [.. means.Zip(deviations, (mean, deviation) => Range.From(section, (float)mean, (float)deviation))];
    }

    /// <summary>Gradients by the inputs that it takes.</summary>
    public int Steps { get; }

    /// <summary>The section for training, key <c>local.adversarial</c>.</summary>
    public static Option Key { get; } = KeyOf(
        "Adversarial training: clients train on adversarial examples for their current model.",
        Option.Flag("random_start", false, "Whether the attack starts from a random point within the radius."));

    /// <summary>The section for evaluation, key <c>evaluation.adversarial</c>.</summary>
    public static Option EvaluationKey { get; } =
        KeyOf("Also measures loss and accuracy on adversarial examples generated from the test data.");

    /// <summary>inputs ← x̃.</summary>
    /// <param name="inputs">Inputs x, shape (rows, features), changed in place.</param>
    /// <param name="rows">Number of samples.</param>
    /// <param name="random">Where a random start is drawn from; null: inputs start as they are.</param>
    /// <param name="gradient">The model's gradient by its inputs.</param>
    public void Move(Span<float> inputs, int rows, RandomStream? random, InputGradient gradient)
    {
        var (memory, width) = (ArrayPool<float>.Shared.Rent(2 * inputs.Length), inputs.Length / Math.Max(rows, 1));
        var x = memory.AsSpan(0, inputs.Length);
        var g = memory.AsSpan(inputs.Length, inputs.Length);
        Range[] ranges = [.. Enumerable.Range(0, width).Select(feature => _ranges[feature / (width / _ranges.Length)])];
        inputs.CopyTo(x);
        g.Clear();
        if (_startsAtRandom && random is not null)
        {
            for (var i = 0; i < inputs.Length; i++)
                inputs[i] += (float)(ranges[i % width].Radius * ((2 * random.NextDouble()) - 1));
            Project(inputs, x, ranges);
        }

        for (var step = 0; step < Steps; step++)
        {
            gradient(g);
            for (var start = 0; start < inputs.Length; start += width)
                Ascend(inputs.Slice(start, width), g.Slice(start, width), ranges);
            Project(inputs, x, ranges);
        }

        ArrayPool<float>.Shared.Return(memory);
    }

    // x̃ ← x̃ + step·sign(∇), or x̃ + step·∇/‖∇‖.
    private void Ascend(Span<float> sample, ReadOnlySpan<float> g, Range[] ranges)
    {
        var norm = _isRound ? Math.Sqrt(Reductions.Dot(g, g)) : 0;
        for (var j = 0; j < g.Length; j++)
        {
            var step = ranges[j].Step;
            if (_isRound)
                sample[j] += norm > 0 ? (float)(step / norm) * g[j] : 0;
            else
                sample[j] += step * ((g[j] > 0 ? 1 : 0) - (g[j] < 0 ? 1 : 0));     // no branch: signs are as good as random
        }
    }

    // Π: back to within ρ of x, then into the bounds.
    private void Project(Span<float> inputs, ReadOnlySpan<float> x, Range[] ranges)
    {
        var width = ranges.Length;
        for (var start = 0; start < inputs.Length; start += width)
        {
            var sample = inputs.Slice(start, width);
            var centre = x.Slice(start, width);
            var factor = _isRound ? _ranges[0].Radius / Math.Sqrt(Reductions.SquaredDistance(sample, centre)) : 1;
            for (var j = 0; j < width; j++)
            {
                var range = ranges[j];
                if (!_isRound)
                    sample[j] = Math.Clamp(sample[j], centre[j] - range.Radius, centre[j] + range.Radius);
                else if (factor < 1)
                    sample[j] = centre[j] + ((float)factor * (sample[j] - centre[j]));
                sample[j] = Math.Clamp(sample[j], range.Lower, range.Upper);
            }
        }
    }

    private static Option KeyOf(string summary, params IReadOnlyList<Option> more) => new("adversarial", OptionKind.Section, summary)
    {
        Traits = [Trait.ContinuousFeatures.Needed],
        Validate = CheckBounds,
        Nullable = true,
        IsLater = true,
        Section = new(
        [
            Option.Choice(
                "norm", "linf",
                "The norm that the radius bounds: the change of each feature (linf) or the Euclidean length of the perturbation (l2).",
                "linf", "l2"),
            Option.Positive("radius", null, "Maximum size ρ of the perturbation."),
            Option.Count("steps", 1, "Number of gradient steps on the inputs. One step is FGSM; more steps are PGD."),
            Option.Positive("step", null, "Step size of the attack.") with { Required = false, DefaultText = "radius" },
            .. more,
            Bound("lower", "Minimum value of a feature, such as 0 for pixels. Requires `upper`."),
            Bound("upper", "Maximum value of a feature. Requires `lower`."),
        ]),
    };

    private static Option Bound(string name, string summary) => new(name, OptionKind.Number, summary) { DefaultText = "none" };

    /// <summary>Radius, step and bounds of the features of a channel, as the model sees them.</summary>
    private readonly record struct Range(float Radius, float Step, float Lower, float Upper)
    {
        public static Range From(OptionValues section, float mean, float deviation)
        {
            var radius = section.Number("radius");
            return new(
                (float)(radius / deviation),
                (float)((section.NumberOrNull("step") ?? radius) / deviation),
                section.NumberOrNull("lower") is { } lower ? ((float)lower - mean) / deviation : float.NegativeInfinity,
                section.NumberOrNull("upper") is { } upper ? ((float)upper - mean) / deviation : float.PositiveInfinity);
        }
    }

    private static void CheckBounds(Validation v)
    {
        var section = v.Component.Section;
        var (lower, upper) = (v.Get<double?>($"{section}.lower"), v.Get<double?>($"{section}.upper"));
        if (lower is null != upper is null)
            v.Reject(section, "set both lower and upper, or neither");
        else if (lower >= upper)
            v.Reject($"{section}.lower", $"{lower} is not less than upper ({upper}); use a smaller value");
    }
}
