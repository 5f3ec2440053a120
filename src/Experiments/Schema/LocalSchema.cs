namespace Starling.Experiments.Schema;

/// <summary>The keys of <c>local</c>, and their checks.</summary>
internal static class LocalSchema
{
    public static SectionSpec Keys { get; } = new(
    [
        Option.Count("steps", null, "Local steps per round.") with { Required = false },
        Option.Count("epochs", null, "Local epochs (passes over the client's samples) per round.") with { Required = false },
        Option.Count("batch_size", null, "Samples per step; full: all of the client's samples, in file order.") with { NullWord = "full" },
        Option.Positive("learning_rate", null, "Learning rate in the first round."),
        Option.Positive("learning_rate_decay", 1, "Factor by which the learning rate is multiplied after every round."),
        Option.Decay("momentum", 0, "Heavy-ball momentum. The buffer is reset to zero in every round."),
        Option.NonNegative("weight_decay", 0, "Weight decay: this multiple of the parameters is added to the gradient."),
        ExperimentSchema.OrNull(Option.Positive("clip_norm", null, "Clip the loss gradient to this L2 norm; null: no clipping.")),
        Optimizer.Key with
        {
            Required = false,
            Nullable = true,
            IsLater = true,
            Traits = [Trait.AnyOptimizer.Needed],
            Summary = "The local optimiser; null: SGD. If you set it, set momentum and weight_decay inside it: non-zero values of "
                + "local.momentum and local.weight_decay are then rejected.",
            Section = Optimizer.Key.Section! with
            {
                Keys =
                [
                    .. Optimizer.Key.Section!.Keys, Sharpness.Sam, Sharpness.Extragradient,
                    Option.Flag(
                        "keep_state", false,
                        "Whether each client or node keeps its optimiser state from one round to the next. With the algorithms diloco "
                            + "and noloco, the default is true."),
                ],
            },
        },
        RateSchedule.Key with
        {
            Nullable = true,
            IsLater = true,
            DefaultText = null,
            Section = RateSchedule.Key.Section! with
            {
                Keys = [Option.Choice("clock", "round", "Whether the schedule counts rounds or cumulative local steps.", "round", "step")],
            },
        },
        Curriculum.Key with { IsLater = true },
        Perturbation.Key,
        PrivateGradient.Key with { IsLater = true },
        ParameterGroups.Key,
        Option.Flag(
            "drop_last", false,
            "Whether an epoch's last batch is left out if it is shorter. With steps, a client that has less than one batch uses all its "
                + "samples in each step.") with { IsLater = true },
        Option.Flag(
            "shuffle", true,
            "Whether each epoch has a new random order. With false, batches are in file order, and steps continue where those of the "
                + "previous round ended.") with { IsLater = true },
        WorkDraw.Key,
    ])
    {
        ExactlyOne = [["steps"], ["epochs"]],
    };

    public static void Validate(Validation v)
    {
        if (v.Get<string>("local.optimizer.kind") == OptimizerRules.ServerOnly)
            v.Reject("local.optimizer.kind", $"{OptimizerRules.ServerOnly} is a server optimiser; use a client optimiser such as nesterov");
        if (v.IsSet("local.optimizer"))
            v.Forbid("cannot be combined with local.optimizer; move it into that section", "local.momentum", "local.weight_decay");
        if (v.IsSet("local.optimizer.sam"))
            v.Forbid("cannot be combined with sam; remove one of them", "local.optimizer.extragradient");
        if (v.IsSet("local.schedule"))
            v.Forbid("cannot be combined with local.schedule; remove it", "local.learning_rate_decay");
        if (!v.IsGiven("local.steps"))
            v.Forbid("step needs a fixed number of local steps; set local.steps, or use round", "local.schedule.clock");
        if (v.IsSet("devices"))
            v.Forbid("simulated time counts all samples of a client; remove this key, or remove devices", "local.curriculum");
    }
}
