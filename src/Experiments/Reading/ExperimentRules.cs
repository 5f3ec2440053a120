namespace Starling.Experiments.Reading;

/// <summary>What must hold between keys, as far as the file alone can tell.</summary>
/// <param name="file">What was read, possibly with faults already reported.</param>
internal sealed class ExperimentRules(SectionValues file, FaultList faults)
{
    public void Check(Catalogue catalogue)
    {
        var algorithm = catalogue.Algorithms.FirstOrDefault(entry => entry.Name == file.Get<string>("algorithm.name"));
        CheckData();
        CheckPartition(catalogue.Sources);
        CheckParticipation();
        CheckTopology();
        CheckNumber();
        CheckImage();
        CheckNormalise();
        CheckAugment(algorithm);
        CheckMetrics(catalogue.Metrics);
        var model = catalogue.Models.FirstOrDefault(kind => kind.Name == file.Get<string>("model.kind"));
        CheckModel(model, algorithm);
        new LanguageRules(file, model, faults).Check();
        CheckExternalClients(algorithm);
        CheckPersonalised(algorithm);
        if (algorithm is null)
            return;
        new AlgorithmRules(file, algorithm, faults).Check();
        new BilevelRules(file, model, algorithm, faults).Check();
        new TimeRules(file, algorithm, faults).Check();
        new PrivacyRules(file, catalogue.Algorithms, algorithm, faults).Check();
        new RobustnessRules(file, catalogue.Algorithms, algorithm, faults).Check();
        new SecureRules(file, algorithm, faults).Check();
        new AdversarialRules(file, algorithm, faults).Check();
    }

    private void CheckData()
    {
        var dealt = file.Get<string>("data.partition.kind") != "pool";
        var simulated = file.Get<long?>("data.clients");
        if (dealt && simulated is { } clients && file.Get<long?>("data.train_samples") is { } samples && clients > samples)
            Fault("data.clients", $"cannot partition {samples} training samples across {clients} clients; use at most {samples}");
        var squared = file.Get<string>("model.loss") == "half_squared_error";
        var source = file.Get<string>("data.source");
        var synthetic = file.Get<string>("data.synthetic.kind");
        if (squared && (DataCatalogue.All.Any(set => set.Name == source) || synthetic is "logistic" or "fedprox" or "fcube"))
            Fault("model.loss", $"half_squared_error needs regression targets, but {source} has class labels; use cross_entropy");
        if (!squared && synthetic == "least-squares")
            Fault("model.loss", "data.synthetic.kind least-squares has regression targets; use half_squared_error");
        if (squared && file.Get<string>("data.partition.kind") is "dirichlet" or "dirichlet-per-client" or "pathological" or "shards")
            Fault("data.partition.kind", "this partition needs class labels, but half_squared_error is a regression loss; use iid or file");
    }

    private void CheckPartition(IReadOnlyList<Kind> sources)
    {
        var (source, kind) = (file.Get<string>("data.source"), file.Get<string>("data.partition.kind"));
        if (kind == "column" && source is not (null or "csv" or "parquet"))
            Fault("data.partition.kind", $"column needs source csv or parquet; with {source}, use another kind such as file");
        var setsAside = file.Get<double>("evaluation.client_test_fraction") > 0 || file.HasValue("bilevel");
        if (setsAside && file.Get<bool>("data.partition.refill"))
            Fault("data.partition.refill", "a client could hold a sample twice and so train on its held-out samples; use false");
        var isByFile = source is "csv" or "npz" or "libsvm" or "text" && file.Get<string>("data.path") is { } path
            && Path.IsPathRooted(path) && InputFolder.IsAt(path);
        var isSaid = (kind == "column" && source is "csv" or "parquet") || kind == "file" || (kind is null && isByFile);
        var mayBeSaid = sources.FirstOrDefault(kind => kind.Name == source)?.Options.Any(o => o is { Name: "clients", Required: false });
        if (mayBeSaid == true && !isSaid && !file.Has("data.clients"))
            Fault("data.clients", "missing; allowed: an integer >= 0");
        if (file.Get<string>("model.loss") == "half_squared_error" && file.Get<double?>("evaluation.stop_at_accuracy") is not null)
            Fault("evaluation.stop_at_accuracy", "half_squared_error is a regression loss, so there is no accuracy; remove this key");
        if (file.Get<string>("model.loss") == "half_squared_error" && source is not "external" && file.Has("data.classes"))
            Fault("data.classes", "half_squared_error is a regression loss, so there are no classes; remove this key");
    }

    // How many classes there are and whether there are test samples, only the data tell: see ExperimentSetup.
    private void CheckMetrics(IReadOnlyList<Metric> metrics)
    {
        var ofClasses = file.Get<string>("model.loss") != "half_squared_error";
        var asked = file.Get<ValueList<string>>("evaluation.metrics");
        var why = ofClasses
            ? "is a regression metric, but the loss is for classification"
            : "is a classification metric, but half_squared_error is for regression";
        foreach (var wrong in metrics.Where(metric => metric.OfClasses != ofClasses && asked?.Contains(metric.Name) == true))
        {
            var fitting = string.Join(", ", metrics.Where(metric => metric.OfClasses == ofClasses).Select(metric => metric.Name));
            Fault("evaluation.metrics", $"{wrong.Name} {why}; allowed: {fitting}");
        }

        if (file.External() > 0 && file.Get<bool>("evaluation.per_client"))
            Fault("evaluation.per_client", "the server cannot evaluate on the private data of external clients; use false");
        if (file.External() > 0 && file.Get<string>("evaluation.split") == EvaluationSection.Validation)
            Fault("evaluation.split", "the server cannot hold out samples from the private data of external clients; use test");
    }

    private void CheckModel(ModelKind? kind, AlgorithmEntry? algorithm)
    {
        if (kind is null)
            return;
        var word = file.Has("model.init") ? file.Get<WordOrFile>("model.init")?.Word : null;
        if (word == ModelSection.Stored && !kind.HasOwnStart)
            Fault("model.init", $"{kind.Name} has no stored parameters; use kaiming_uniform");
        if (word == "kaiming_uniform" && kind.HasOwnStart)
        {
            Fault(
                "model.init",
                $"Starling cannot initialise the layers of {kind.Name}; use stored, which loads the parameters from the model file");
        }

        if (kind == ExternalModel.Kind && file.Get<string>("data.source") is { } source && source != ExternalSource.Kind.Name)
        {
            Fault(
                "model.kind", $"only external clients can compute this model, but {source} is a local dataset; use data.source: external");
        }

        if (kind.IsInPython && file.Get<string>("device") is not (null or "auto" or "cpu"))
        {
            faults.AddLater(
                file.PlaceOf("device"), "device",
                $"{kind.Name} is a Python model, which runs on the CPU only; use cpu or auto, or export it for model.kind: torchscript");
        }

        if (kind.HasOwnLoss)
            CheckOwnLoss(kind.Name);
        if (kind.IsOperator)
            CheckOperator(kind.Name);
        if (kind.IsOperator && algorithm is { AsksForLosses: true })
        {
            Fault(
                "algorithm.name", $"{algorithm.Name} needs loss values, but a {kind.Name} model has none; use a gradient-based algorithm");
        }
    }

    private void CheckOwnLoss(string kind)
    {
        foreach (var key in (string[])["evaluation.metrics", "evaluation.stop_at_accuracy"])
        {
            if (file.HasValue(key))
                Fault(key, $"a {kind} model does not predict labels, so this cannot be measured; remove this key");
        }

        if (file.Get<string>("attack.kind") == "label_flip")
            Fault("attack.kind", $"label_flip changes labels, which a {kind} model does not use; use another attack, such as sign_flip");
    }

    // What samples or clients have no losses for.
    private void CheckOperator(string kind)
    {
        string[] flags = ["evaluation.per_client", "evaluation.personalised"];
        foreach (var key in flags.Where(file.Get<bool>).Concat(file.HasValue("local.curriculum") ? ["local.curriculum"] : []))
            Fault(key, $"this needs loss values, but a {kind} model has none; remove it");

        if (file.Get<string>("participation.kind") == "difficulty")
            Fault("participation.kind", $"difficulty needs loss values, but a {kind} model has none; use another kind");
        if (file.HasValue("model.regulariser") && file.Get<string>("model.regulariser.kind") != "none")
        {
            Fault(
                "model.regulariser",
                $"a regulariser is added to the loss, but a {kind} model has none; include the term in the data instead");
        }
    }

    private void CheckPersonalised(AlgorithmEntry? algorithm)
    {
        if (file.External() > 0 && file.Get<bool>("evaluation.personalised"))
            Fault("evaluation.personalised", "the server cannot evaluate on the private data of external clients; use false");
        if (!file.HasValue("evaluation.fine_tune"))
            return;
        if (!file.Get<bool>("evaluation.personalised"))
            Fault("evaluation.fine_tune", "needs evaluation.personalised: true; set that, or remove this key");
        if (algorithm is { Kind: AlgorithmKind.Gossip } or { HasPersonalModels: true } or { AdaptationOption: not null })
            Fault("evaluation.fine_tune", $"{algorithm.Name} already has a personalised model for each client; remove this key");
    }

    private void CheckParticipation()
    {
        if (file.Clients() is { } clients && file.Get<long?>("participation.count") is { } count && count > clients)
            Fault("participation.count", $"cannot sample {count} of {clients} clients; use at most {clients}");
        var given = file.Get<ValueList<double>>("participation.probabilities")?.Count;
        if (given is not null && file.Clients() is { } expected && given != expected)
            Fault("participation.probabilities", $"{given} probabilities for {expected} clients; give one per client");
        if (file.Get<double?>("participation.min") is { } min && file.Get<double?>("participation.mean") is { } mean && min > mean)
            Fault("participation.min", $"{min} is greater than participation.mean ({mean}); use at most {mean}");
    }

    private void CheckTopology()
    {
        if (!file.Has("topology") || file.Clients() is not { } nodes)
            return;
        if (nodes < 2)
            Fault("data.clients", "a topology needs at least 2 nodes; use at least 2 clients");
        if (file.Get<long?>("topology.degree") is { } degree && (degree >= nodes || degree * nodes % 2 != 0))
        {
            var remedy = $"the degree must be less than {nodes}, and degree times nodes must be even";
            Fault("topology.degree", $"no graph of {nodes} nodes has degree {degree}; {remedy}");
        }

        if (file.Get<long?>("topology.k") is { } k && (k >= nodes || k % 2 != 0))
            Fault("topology.k", $"{k} neighbours per node are not possible with {nodes} nodes; use an even number less than {nodes}");
    }

    // External clients get no files, and nobody but they themselves knows their data.
    private void CheckExternalClients(AlgorithmEntry? algorithm)
    {
        if (file.External() == 0)
            return;
        if (file.Has("participation.label_alpha"))
        {
            const string problem = "needs the class counts of all clients, which are unknown for external clients";
            Fault("participation.label_alpha", $"{problem}; use probability or probabilities");
        }

        foreach (var option in algorithm?.Options.Where(option => option.Kind == OptionKind.WordOrFile) ?? [])
            CheckOption(option);
    }

    private void CheckNumber()
    {
        var (simulated, external) = (file.Get<long?>("data.clients"), file.External());
        if (file.Get<string>("data.source") == "external" && external == 0)
            Fault("data.external_clients", "source external has no simulated clients; set the number of external clients that will join");
        if (simulated == 0 && external == 0)
            Fault("data.clients", "0 is out of range; allowed: an integer >= 1, or 0 with external_clients");
        if (simulated == 0 && external > 0 && file.Get<SectionValues>("data.partition") is not null)
            Fault("data.partition", "with clients: 0 there are no simulated clients to partition the data across; remove this key");
        if (simulated + external > int.MaxValue)
            Fault("data.clients", $"{simulated} simulated and {external} external clients exceed the limit of {int.MaxValue}; use fewer");
    }

    private void CheckImage()
    {
        if (file.Get<ValueList<int>>("data.image") is not { } image)
            return;
        var size = image.Aggregate(1.0, (product, length) => product * length);
        if (image.Count == 3 && (file.Get<long?>("data.features") is { } features ? size == features : size <= Array.MaxLength))
            return;
        var isExternal = file.Get<string>("data.source") == "external";
        Fault(
            "data.image",
            $"[{string.Join(", ", image)}] is not a valid image shape{(isExternal ? " for data.features" : "")}; "
            + $"give [channels, height, width]{(isExternal ? ", whose product equals data.features" : "")}");
    }

    private void CheckNormalise()
    {
        const string numbers = "{ mean: [0.5], deviation: [0.25] }";
        if (file.Has("data.normalise.mean") != file.Has("data.normalise.deviation"))
            Fault("data.normalise", $"set both mean and deviation, as in {numbers}, or use normalise: true");
        if (file.NormalisesByData() && file.Simulated() == 0)
        {
            Fault(
                "data.normalise",
                $"true computes statistics from the samples of simulated clients, but there are none; give explicit values: {numbers}");
        }
    }

    private void CheckAugment(AlgorithmEntry? algorithm)
    {
        if (!file.HasValue("data.augment"))
            return;
        foreach (var option in algorithm?.Options.Where(option => option.Surveying is not null) ?? [])
        {
            if (file.Get<WordOrFile>($"algorithm.{option.Name}")?.Word == option.Surveying)
            {
                Fault(
                    "data.augment",
                    $"{option.Surveying} of {algorithm!.Name} inspects the images before augmentation; remove one of the two");
            }
        }
    }

    private void CheckOption(Option option)
    {
        var key = $"algorithm.{option.Name}";
        var value = file.Get<WordOrFile>(key);
        if (value?.Path is not null)
            Fault(key, $"files are not sent to external clients; use {option.Default}");
        else if (value is not null && value.Word == option.Surveying)
            Fault(key, $"{value.Word} needs the data of all clients, but external clients keep theirs private; use {option.Default}");
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
