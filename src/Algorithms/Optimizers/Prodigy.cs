namespace Starling.Algorithms.Optimizers;

/// <summary>
/// Prodigy: Mishchenko, Defazio, "Prodigy: an expeditiously adaptive parameter-free learner", ICML 2024: Adam whose rate grows with an
/// estimate d of the distance to the solution.
/// </summary>
internal static class Prodigy
{
    public static Kind<OptimizerRule, ParameterLayout> Kind { get; } = OptimizerRules.CreateKind(
        "prodigy",
        "Adam that estimates its own learning rate (Mishchenko and Defazio, ICML 2024).",
        [
            OptimizerRules.Beta1, OptimizerRules.Beta2(0.999), OptimizerRules.Epsilon(1e-8),
            Option.Positive("d0", 1e-6, "Initial estimate d₀ of the distance to the solution."),
            Option.Positive("d_coef", 1, "Multiplier of the distance estimate."),
            Option.Positive("growth_rate", null, "Maximum factor by which the distance estimate grows per step.") with
            {
                Required = false, Min = 1, MinExclusive = false, DefaultText = "any",
            },
            Option.Flag("bias_correction", false, "Whether the moments are divided by 1 − β^t."),
            Option.Flag("safeguard_warmup", false, "Whether the learning rate is left out of the denominator of the distance estimate."),
        ],
        o => new(
            x => new([0, 0, o.Number("d0"), o.Number("d0")], [x.ZerosLike(), x.ZerosLike(), x.ZerosLike(), x.Clone()]), s => Next(o, s))
        {
            Momentum = o.Number("beta1"),
            First = 0,
            Second = 1,
            IsDecoupled = true,
            CanBeCautious = false,
            CanBeGrams = false,
        });

    private static Vector Next(OptionValues o, OptimizerStep s)
    {
        var (m, v, sum, start) = (s.Vectors[0], s.Vectors[1], s.Vectors[2], s.Vectors[3]);
        var (d0, beta2, beta3) = (o.Number("d0"), o.Number("beta2"), Math.Sqrt(o.Number("beta2")));
        var (num, d, most) = (s.Numbers[1], s.Numbers[2], s.Numbers[3]);
        var c = o.Flag("bias_correction") ? Math.Sqrt(s.Correction(beta2)) / s.Correction(s.Momentum) : 1;
        var l = d * s.Rate * c;
        num = (beta3 * num) + (d / d0 * l * s.G.Dot(start - s.X));
        m.Blend(s.Momentum, (1 - s.Momentum) * d, s.G);
        v.Blend(beta2, (1 - beta2) * d * d, s.G * s.G);
        sum.Blend(beta3, d / d0 * (o.Flag("safeguard_warmup") ? d : l), s.G);
        s.Numbers[1] = num;
        if (sum.Norm1() is 0)
        {
            // Nothing is known yet: no step.
            (s.Length, s.Numbers[0]) = (0, s.Numbers[0] - 1);
            return m.Clone();
        }

        var estimate = o.Number("d_coef") * num / sum.Norm1();
        d = d == d0 ? Math.Max(d, estimate) : d;
        most = Math.Max(most, estimate);
        d = Math.Min(most, d * (o.NumberOrNull("growth_rate") ?? double.PositiveInfinity));
        (s.Numbers[2], s.Numbers[3], s.Length) = (d, most, l);
        return m / v.Sqrt().Affine(1, d * o.Number("epsilon"));
    }
}
