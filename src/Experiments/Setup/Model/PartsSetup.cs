namespace Starling.Experiments.Setup.Model;

/// <summary>Section <c>model.parts</c>. What is personal follows from the model's tensors, so that the file alone cannot tell.</summary>
internal static class PartsSetup
{
    /// <summary>The experiment with the tensors that the model itself marks among the frozen ones, and with its buffers.</summary>
    /// <exception cref="InputException">The experiment cannot have parts, or lacks those that it needs.</exception>
    public static Experiment Resolved(Experiment experiment, Architecture model)
    {
        if (model.Frozen.Count > 0)
            experiment = experiment with { Model = experiment.Model with { Parts = WithMarks(experiment.Model.Parts, model) } };
        var algorithm = AlgorithmFacts.EntryOf(experiment);
        if (algorithm.NeedsAdapters && experiment.Model.Parts?["adapters"] is null && !LoraFactors.AreIn(model.Parameters))
        {
            throw new InputException(
                $"model.parts.adapters: missing; {algorithm.Name} needs LoRA adapters, such as {{ rank: 4 }}, or a task with PEFT's.");
        }

        if (experiment.Model.Parts is { } section)
            Reject(FaultsOfAny(experiment, algorithm, section));
        return BufferSetup.Resolved(AdapterSetup.Resolved(experiment, model.Parameters), model);
    }

    /// <summary>Which tensors are what; null where the model has neither parts nor changing buffers.</summary>
    /// <exception cref="InputException">The parts do not fit the model, or the rest of the experiment.</exception>
    public static PartLayout? LayoutOf(Experiment experiment, Architecture model, int clients)
    {
        if (experiment.Model.Parts is null && model.Buffers.Count == 0)
            return null;
        var layout = PartLayout.Create(experiment.Model.Parts, model.Parameters, model.Layout);
        layout = layout with { Buffers = BufferSetup.Create(experiment, model, layout.Personal, clients) };
        if (4L * layout.Dim > WireBuffer.MostBytes && layout.Adapters.Count > 0)
            throw new InputException($"model.parts.adapters.rank: {layout.Dim} parameters are too many to store; lower the rank.");
        var algorithm = AlgorithmFacts.EntryOf(experiment);
        Reject(FaultsOfPersonal(experiment, algorithm, layout).Concat(FaultsOfShared(experiment, algorithm, layout)));
        return layout;
    }

    /// <summary>The problem as the algorithm sees it: that of the shared part.</summary>
    /// <param name="whole">The problem with the start of all tensors.</param>
    /// <param name="experiment">The experiment.</param>
    /// <param name="layout">Its parts; null: it has none.</param>
    public static Problem SharedPart(this Problem whole, Experiment experiment, PartLayout? layout) => layout is null ? whole : whole with
    {
        X0 = layout.Shared.Extract(whole.X0),
        Layout = layout.Shared.Layout,
        Parts = new(layout, whole.X0)
        {
            PersonalSteps = AlgorithmFacts.PersonalSteps(experiment),
            ReceivesModel = AlgorithmFacts.EntryOf(experiment) is { Kind: AlgorithmKind.Federated, Compression: CompressionUse.Optional },
        },
    };

    private static OptionValues WithMarks(OptionValues? section, Architecture model)
    {
        var frozen = new ValueList<string>(TensorChoice.Patterns("frozen", section?["frozen"], model.Parameters).Union(model.Frozen));
        return new(PartLayout.Key.Section!.Keys.Select(key => (key.Name, key.Name == "frozen" ? frozen : section?[key.Name])));
    }

    private static IEnumerable<string> FaultsOfAny(Experiment experiment, AlgorithmEntry algorithm, OptionValues section)
    {
        const string remedy = "remove parts, and make all parameters trainable";
        if (section.All(key => key.Value is null))
            yield return "model.parts: the section is empty; set shared, personal, frozen or adapters, or remove it";
        if (experiment.Bilevel is not null)
            yield return $"model.parts: bilevel splits the parameters itself; {remedy}";
        if (experiment.Catalogue.Models.Named(experiment.Model.Kind) is { HasOwnLoss: true, HasTorchDataset: false })
            yield return $"model.parts: a {experiment.Model.Kind} model has a built-in loss and is trained as a whole; remove parts";
        if (algorithm.HasWholeModel)
            yield return $"model.parts: the clients of {algorithm.Name} work on the whole module; {remedy}";
    }

    private static IEnumerable<string> FaultsOfPersonal(Experiment experiment, AlgorithmEntry algorithm, PartLayout layout)
    {
        if (layout.Personal.Dim == 0)
        {
            if (AlgorithmFacts.PersonalSteps(experiment) > 0)
                yield return "model.parts.personal_steps: no parameters are personal; set parts.personal, or remove this key";
            yield break;
        }

        var (key, remedy) = experiment.Model.Parts!["personal"] is null
            ? ("model.parts.shared", "parameters that are not shared are personal, so list them in parts.frozen")
            : ("model.parts.personal", "remove parts.personal");
        if (algorithm.ExcludesPersonalisation)
            yield return $"{key}: {algorithm.Name} already has personalised models; {remedy}";
        if (algorithm.AsksForLosses || algorithm.NeedsSharedData)
            yield return $"{key}: the steps of {algorithm.Name} provide no gradient with which to train a personal part; {remedy}";
        if (experiment.Local.Privacy is not null)
            yield return $"{key}: local.privacy does not cover the personal part, on which the updates depend; {remedy}";
    }

    private static IEnumerable<string> FaultsOfShared(Experiment experiment, AlgorithmEntry algorithm, PartLayout layout)
    {
        var first = layout.Model.Slots[0];
        foreach (var option in algorithm.Options.Where(option => option.Surveying is not null && layout.Shared.Find(first) is null))
        {
            if (experiment.Algorithm.Options.TextOrNull(option.Name) == option.Surveying)
                yield return $"algorithm.{option.Name}: {option.Surveying} needs {first.Name} to be shared; use {option.Default}";
        }

        if (layout.Shared.Dim > 0)
            yield break;
        const string alone = "model.parts shares no parameters, so every client trains on its own";
        if (experiment.BuiltIn.Algorithm != "fedavg")
            yield return $"algorithm.name: {alone}; use fedavg";
        (string Key, bool IsSet)[] ofMessages =
        [
            ("compression", experiment.Compression is not { Up.Kind: "none", Down.Kind: "none" }),
            ("aggregation", experiment.Aggregation is { IsMean: false }),
            ("attack", experiment.Attack is not null),
            ("secure_aggregation", experiment is { SecureAggregation: not null, HasExternalClients: true }),
        ];
        foreach (var (key, _) in ofMessages.Where(key => key.IsSet))
            yield return $"{key}: {alone}; remove it";
    }

    private static void Reject(IEnumerable<string> faults)
    {
        if (faults.Select(fault => $"{fault}.").ToArray() is { Length: > 0 } found)
            throw new InputException(found);
    }
}
