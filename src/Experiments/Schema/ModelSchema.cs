namespace Starling.Experiments.Schema;

/// <summary>The keys of <c>model</c>, and the checks that apply to every kind of model.</summary>
internal static class ModelSchema
{
    public const string Balanced = "balanced";

    public static Option ClassWeights { get; } = new(
        "class_weights", OptionKind.Numbers,
        "The factor of each class's training loss. With balanced, n/(K·n_c) over all clients' training samples.")
    {
        Min = 0,
        Max = 1e9,
        Keyword = Balanced,
        DefaultText = "1 for all classes",
        Traits = [Trait.ClassLabels.Needed],
        Validate = CheckClassWeights,
        IsLater = true,
    };

    /// <summary>Whether a model has <see cref="ClassWeights"/>. A plug-in's own option of that name takes precedence.</summary>
    public static bool TakesClassWeights(ModelKind kind) =>
        kind is { HasOwnLoss: false, IsTask: false } && kind != GptModel.Kind && kind.Options.All(key => key.Name != ClassWeights.Name);

    public static SectionSpec Keys(Catalogue catalogue) => ExperimentSchema.Kinds(
        [.. catalogue.Models.Select(kind => TakesClassWeights(kind) ? kind with { Options = [.. kind.Options, ClassWeights] } : kind)],
        "kind",
        Option.Flag("bias", true, "Whether layers have a bias."),
        Option.Choice("loss", "cross_entropy", "The loss function.", "cross_entropy", "logistic", "half_squared_error") with
        {
            Validate = CheckLoss,
            DefinesProblem = true,
        },
        new(
            "init", OptionKind.WordOrFile,
            "The initial parameters: random (from the seed), zeros, an NPZ file, a PyTorch state dict, or the final model of a run.")
        {
            Words = ["kaiming_uniform", "zeros", ModelSection.Stored, ResNetModel.TorchvisionInit],
            Default = "kaiming_uniform",
            DefaultText = "kaiming_uniform; for torchscript, stored (the parameters in its file)",
            Format = FileFormat.Parameters,
            TakesRun = true,
        },
        ExperimentSchema.Optional(
            "regulariser", "A penalty on the parameters that is added to the training loss.",
            ExperimentSchema.Kinds(catalogue.Regularisers),
            v => v.Declare(v.Get<string>("model.regulariser.kind") == "none" ? [] : [Trait.Regularisation.Needed])),
        PartLayout.Key,
        ModelBuffers.Key);

    public static void Validate(Validation v)
    {
        var kind = (ModelKind)v.Component.Kind!;
        var (name, start) = (kind.Name, v.IsGiven("model.init") ? v.Get<WordOrFile>("model.init")?.Word : null);
        if (start == ModelSection.Stored && !kind.HasOwnStart)
            v.Reject("model.init", $"{name} has no stored parameters; use kaiming_uniform");
        if (start == "kaiming_uniform" && kind.HasOwnStart)
            v.Reject("model.init", $"Starling cannot initialise the layers of {name}; use stored, which loads them from the model file");
        if (start == ResNetModel.TorchvisionInit && !Is(kind, ResNetModel.Kind) && !Is(kind, ResNetModel.WithBatchNorm))
            v.Reject("model.init", $"torchvision's initialisation is for resnet18 and resnet18-gn, not for {name}; remove this key");
        var mayUseWorkers = kind.IsInPython || kind.IsBuiltInGraph || kind.IsTranslated;
        if (!mayUseWorkers && v.Get<string>("device")?.Contains(',', StringComparison.Ordinal) == true)
            v.Reject("device", $"{name} runs on one GPU here; name one, or give several to a server with `serve --device`");
        if (!kind.HasBuffers)
        {
            v.Forbid(
                $"this section is for resnet18, Python models and TorchSharp modules, not for {name}; remove it (torchscript has "
                + "frozen_buffers)",
                "model.buffers");
        }

        if (v.Get<string>("model.buffers.kind") == "frozen")
            v.Forbid("frozen buffers never change; remove this key", "model.buffers.freeze_after");

        string[] metrics = v.ListTestMetrics().Length > 0 ? ["evaluation.metrics"] : [];
        string[] ofLabels = [.. metrics, "evaluation.stop_at_accuracy"];
        if (kind.HasOwnLoss)
            v.Forbid($"a {name} model does not predict labels, so this cannot be measured; remove this key", ofLabels);
    }

    // The kinds of the schema are copies with further options.
    private static bool Is(ModelKind kind, ModelKind builtIn) => kind with { Options = builtIn.Options } == builtIn;

    private static void CheckClassWeights(Validation v)
    {
        const string Key = "model.class_weights";
        if (v.Get<string>(Key) is { } word)
            TableOptions.CheckFitted(v, Key, word, "[1, 10]");
        if (v.Get<ValueList<double>>(Key)?.Max() == 0)
            v.Reject(Key, "all weights are 0, so nothing would be learned; give some class a positive weight");
        if (v.Get<string>("model.targets") is "l1" or "l2")
            v.Reject(Key, "the hidden layers of tpSGD have their own losses; remove this key or model.targets");
    }

    private static void CheckLoss(Validation v)
    {
        const string loss = "half_squared_error", regression = "is a regression loss";
        if (v.Get<string>("model.loss") != loss)
            return;
        v.Declare(Trait.RegressionTargets.Needed.By(loss).WithRemedy("use cross_entropy"), Trait.ClassLabels.RuledOut(regression).By(loss));
        v.Forbid($"{loss} {regression}, so there is no accuracy; remove this key", "evaluation.stop_at_accuracy");
        if (v.IsGiven("data.classes") && !v.Lists(Trait.NoLocalData, ClaimKind.Provides))
            v.Reject("data.classes", $"{loss} {regression}, so there are no classes; remove this key");
    }
}
