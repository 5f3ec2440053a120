namespace Starling.Algorithms.Optimizers;

/// <summary>A learning rate that moves over the rounds of a run: what a kind of key <c>schedule</c> makes.</summary>
/// <param name="Rate">The rate of step t, 0-based: a pure function of t.</param>
internal sealed record RateSchedule(Func<int, double> Rate)
{
    /// <summary>The kinds.</summary>
    public static IReadOnlyList<Kind<RateSchedule, RateTask>> Kinds { get; } =
    [
        CreateKind("constant", "A constant learning rate.", [], (_, eta, _) => _ => eta),
        CreateKind(
            "step", "Multiplies the learning rate by gamma every step_size rounds.",
            [Option.Count("step_size", null, "Number of rounds between changes of the learning rate."), Gamma(0.1)],
            (o, eta, _) => t => eta * PortableMath.Pow(o.Number("gamma"), t / o.Integer("step_size"))),
        CreateKind(
            "multistep", "Multiplies the learning rate by gamma at each milestone.",
            [
                new(
                    "milestones", OptionKind.Integers,
                    "The rounds (0-based) at which the learning rate changes.") { Required = true, Min = 0 },
                Gamma(0.1),
            ],
            (o, eta, _) => t => eta * PortableMath.Pow(o.Number("gamma"), o.List<int>("milestones")!.Count(milestone => milestone <= t))),
        CreateKind(
            "exponential", "Multiplies the learning rate by gamma after every round.", [Gamma(null)],
            (o, eta, _) => t => eta * PortableMath.Pow(o.Number("gamma"), t)),
        CreateKind(
            "linear", "Linear decay to the minimum.", [Minimum, Total],
            (o, eta, total) => t => Between(o, eta, 1 - (Math.Min(t, total) / (double)total))),
        CreateKind(
            "polynomial", "Polynomial decay to the minimum.",
            [Option.Positive("power", 1, "Exponent p of the polynomial."), Minimum, Total],
            (o, eta, total) => t => Between(o, eta, PortableMath.Pow(1 - (Math.Min(t, total) / (double)total), o.Number("power")))),
        CreateKind(
            "cosine", "Cosine annealing to the minimum.", [Minimum, Total],
            (o, eta, total) => t => Between(o, eta, Cosine(Math.Min(t, total), total))),
        CreateKind(
            "sgdr", "Cosine annealing with warm restarts (Loshchilov and Hutter, ICLR 2017).",
            [
                Option.Count("period", null, "Length of the first cycle, in rounds."),
                Option.Count("multiplier", 1, "Factor by which each cycle is longer than the previous one."), Minimum,
            ],
            (o, eta, _) => t =>
            {
                long left = t, period = o.Integer("period");
                for (; left >= period; period *= o.Integer("multiplier"))
                    left -= period;
                return Between(o, eta, Cosine(left, period));
            }),
        CreateKind(
            "cyclic", "Cycles between the minimum and the configured learning rate (Smith, WACV 2017).",
            [
                Option.Count("half_period", null, "Number of rounds from the minimum to the peak."),
                Option.Choice("mode", "triangular", "How the peaks decay from cycle to cycle.", "triangular", "triangular2", "exp_range"),
                Option.Positive("gamma", 1, "Decay factor per round for mode exp_range."),
                Minimum,
            ],
            Cyclic),
        CreateKind(
            "inverse_sqrt",
            "Inverse square root decay: η/√(1 + t/timescale).", [Option.Positive("timescale", 1, "Time scale τ of the decay, in rounds.")],
            (o, eta, _) => t => eta / Math.Sqrt(1 + (t / o.Number("timescale")))),
        CreateKind(
            "inverse_power", "Inverse power decay: η(1 + t/timescale)^(−exponent).",
            [
                Option.Positive("exponent", null, "Exponent of the decay."),
                Option.Positive("timescale", 1, "Time scale τ of the decay, in rounds."),
            ],
            (o, eta, _) => t => eta * PortableMath.Pow(1 + (t / o.Number("timescale")), -o.Number("exponent"))),
        CreateKind(
            "wsd", "Warm-up, stable, decay: a constant learning rate followed by a final decay.",
            [
                Option.Positive("decay", 0.1, "Length of the decay, in rounds. A value below 1 is a fraction of the rounds."),
                Option.Choice("shape", "linear", "Shape of the decay.", "linear", "sqrt", "cosine"),
                Minimum, Total,
            ],
            StableDecay),
        OneCycle.Kind,
    ];

    /// <summary>The momentum of step t, where the schedule moves it; else null.</summary>
    public Func<int, double>? Momentum { get; init; }

    /// <summary>Option <c>schedule</c>.</summary>
    public static Option Key { get; } = new("schedule", OptionKind.Section, "The learning rate schedule over rounds.")
    {
        Section = new([]) { Selector = "kind", DefaultKind = "constant", Kinds = Kinds },
        DefaultText = "constant",
    };

    /// <summary>Makes the schedule that a section names.</summary>
    /// <exception cref="InputException">Its numbers do not fit the rounds.</exception>
    public static RateSchedule Create(OptionValues section, RateTask task) => Kinds.Named(section.Text("kind")).Create(section, task);

    /// <summary>η_m + (η − η_m) times a share.</summary>
    private static double Between(OptionValues options, double eta, double share) =>
        options.Number("minimum") + ((eta - options.Number("minimum")) * share);

    private static double Cosine(long t, long total) => (1 + PortableMath.Cos(Math.PI * t / total)) / 2;

    private static Option Minimum => Option.NonNegative("minimum", 0, "Minimum learning rate η_m.");

    internal static Option Total => Option.Count(
        "total", null, "Length T of the schedule, in rounds. The learning rate is constant afterwards.") with
    {
        DependsOnRounds = total => total is null,
        Required = false,
        DefaultText = "all",
    };

    private static Option Gamma(double? value) => Option.Positive("gamma", value, "Decay factor γ.");

    private static Func<int, double> Cyclic(OptionValues o, double eta, int total) => t =>
    {
        var half = (double)o.Integer("half_period");
        var cycle = Math.Floor(1 + (t / (2 * half)));
        var peak = o.Text("mode") switch
        {
            "triangular2" => PortableMath.Pow(2, 1 - cycle),
            "exp_range" => PortableMath.Pow(o.Number("gamma"), t),
            _ => 1,
        };
        return Between(o, eta, Math.Max(0, 1 - Math.Abs((t / half) - (2 * cycle) + 1)) * peak);
    };

    private static Func<int, double> StableDecay(OptionValues o, double eta, int total)
    {
        var decay = o.Number("decay") < 1 ? o.Number("decay") * total : o.Number("decay");
        return t =>
        {
            var u = (Math.Min(t, total) - total + decay) / decay;
            return u <= 0 ? eta : Between(o, eta, o.Text("shape") switch
            {
                "sqrt" => 1 - Math.Sqrt(u),
                "cosine" => (1 + PortableMath.Cos(Math.PI * u)) / 2,
                _ => 1 - u,
            });
        };
    }

    // Every kind may begin with a warm-up, after which its own steps are counted.
    private static Kind<RateSchedule, RateTask> CreateKind(
        string name, string summary, IReadOnlyList<Option> options, Func<OptionValues, double, int, Func<int, double>> rate)
    {
        var warmUp = Option.Count("warmup", 0, "Number of warm-up rounds, in which the learning rate rises to its initial value.", min: 0);
        return new(name, summary, [.. options, warmUp], (o, task) =>
        {
            var (n, total) = (o.Integer("warmup"), o.IntegerOrNull("total") ?? task.Rounds);
            if (total <= n)
                throw new InputException(
                    $"schedule.warmup: {n} warm-up rounds leave none of the {total} rounds for the {name} schedule; use fewer.");
            if (o["minimum"] is double minimum && minimum > task.Rate)
                throw new InputException(
                    $"schedule.minimum: {minimum} is greater than the learning rate {task.Rate}; use a smaller value.");
            var after = rate(o, task.Rate, total - n);
            return new(t => t < n ? task.Rate * (t + 1) / n : after(t - n));
        });
    }
}

/// <summary>What a schedule is made for.</summary>
/// <param name="Rate">The learning rate η.</param>
/// <param name="Rounds">Rounds of the run.</param>
/// <param name="HasMomentum">Whether there is a momentum that the schedule could move.</param>
internal readonly record struct RateTask(double Rate, int Rounds, bool HasMomentum);

/// <summary>
/// One cycle up to the rate and down far below its beginning, momentum the other way (Smith, Topin 2018), with PyTorch's phases.
/// </summary>
internal static class OneCycle
{
    public static Kind<RateSchedule, RateTask> Kind { get; } = new(
        "one_cycle",
        "The 1cycle policy: the learning rate rises to its peak and then falls far below its initial value, while momentum does the "
            + "opposite (Smith and Topin, 2018).",
        [
            Option.Positive("pct_start", 0.3, "Fraction of the rounds in which the learning rate rises.") with { Max = 1 },
            Option.Positive("div_factor", 25, "Ratio of the peak learning rate to the initial one."),
            Option.Positive("final_div_factor", 1e4, "Ratio of the initial learning rate to the final one."),
            Option.Choice("anneal", "cos", "Shape of the annealing curve.", "cos", "linear"),
            Option.Flag(
                "three_phase", false,
                "Whether the learning rate first falls symmetrically to its initial value, before a third and final phase."),
            new("cycle_momentum", OptionKind.Boolean, "Whether momentum is also cycled.")
            {
                DefaultText = "true if the optimiser has momentum",
            },
            Option.Decay("base_momentum", 0.85, "Momentum at the peak learning rate, if the optimiser has momentum."),
            Option.Decay("max_momentum", 0.95, "Momentum at the start and end of the cycle, if the optimiser has momentum."),
            RateSchedule.Total with { Summary = "Length T of the cycle, in rounds." },
        ],
        Create);

    private static RateSchedule Create(OptionValues o, RateTask task)
    {
        var total = o.IntegerOrNull("total") ?? task.Rounds;
        var first = (o.Number("pct_start") * total) - 1;
        if (first <= 0)
            throw new InputException($"schedule.pct_start: {o["pct_start"]} of {total} rounds is at most one round; use a larger value.");
        if (o["cycle_momentum"] is true && !task.HasMomentum)
            throw new InputException("schedule.cycle_momentum: this optimiser has no momentum; remove this key.");
        var (peak, begin) = (task.Rate, task.Rate / o.Number("div_factor"));
        var (end, low, high) = (begin / o.Number("final_div_factor"), o.Number("base_momentum"), o.Number("max_momentum"));
        (double End, double Rate, double Momentum)[] phases = o.Flag("three_phase")
            ? [(first, peak, low), ((2 * first), begin, high), (total - 1, end, high)]
            : [(first, peak, low), (total - 1, end, high)];
        var move = o.Text("anneal") == "cos"
            ? (Func<double, double, double, double>)((from, to, u) => to + ((from - to) / 2 * (1 + PortableMath.Cos(Math.PI * u))))
            : (from, to, u) => from + ((to - from) * u);
        return new(t => At(t, begin, phase => phase.Rate))
        {
            Momentum = task.HasMomentum && o["cycle_momentum"] is not false ? t => At(t, high, phase => phase.Momentum) : null,
        };

        double At(int t, double start, Func<(double End, double Rate, double Momentum), double> value)
        {
            var (from, begun, step) = (start, 0.0, Math.Min(t, total - 1));
            foreach (var phase in phases)
            {
                if (step <= phase.End)
                    return move(from, value(phase), (step - begun) / (phase.End - begun));
                (from, begun) = (value(phase), phase.End);
            }

            return from;
        }
    }
}
