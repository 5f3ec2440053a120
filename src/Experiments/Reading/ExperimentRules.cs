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
            Fault("data.clients", $"{clients} clients cannot share {samples} training samples; use at most {samples} clients");
        var squared = file.Get<string>("model.loss") == "half_squared_error";
        var source = file.Get<string>("data.source");
        var synthetic = file.Get<string>("data.synthetic.kind");
        if (squared && (DataCatalogue.All.Any(set => set.Name == source) || synthetic is "logistic" or "fedprox" or "fcube"))
            Fault("model.loss", $"half_squared_error needs numbers as labels, and {source} has classes; use cross_entropy");
        if (!squared && synthetic == "least-squares")
            Fault("model.loss", "data.synthetic.kind least-squares has numbers as labels; use half_squared_error");
        if (squared && file.Get<string>("data.partition.kind") is "dirichlet" or "dirichlet-per-client" or "pathological" or "shards")
            Fault("data.partition.kind", "this partition goes by classes, which half_squared_error has not; use iid or file");
    }

    private void CheckPartition(IReadOnlyList<Kind> sources)
    {
        var (source, kind) = (file.Get<string>("data.source"), file.Get<string>("data.partition.kind"));
        if (kind == "column" && source is not (null or "csv" or "parquet"))
            Fault("data.partition.kind", $"column is for source csv or parquet; with {source} use another, such as file");
        var setsAside = file.Get<double>("evaluation.client_test_fraction") > 0 || file.HasValue("bilevel");
        if (setsAside && file.Get<bool>("data.partition.refill"))
            Fault("data.partition.refill", "a client may hold a sample twice, and would train on what it sets aside; use false");
        var isByFile = source is "csv" or "npz" or "libsvm" or "text" && file.Get<string>("data.path") is { } path
            && Path.IsPathRooted(path) && InputFolder.IsAt(path);
        var isSaid = (kind == "column" && source is "csv" or "parquet") || kind == "file" || (kind is null && isByFile);
        var mayBeSaid = sources.FirstOrDefault(kind => kind.Name == source)?.Options.Any(o => o is { Name: "clients", Required: false });
        if (mayBeSaid == true && !isSaid && !file.Has("data.clients"))
            Fault("data.clients", "missing; allowed: a whole number >= 0");
        if (file.Get<string>("model.loss") == "half_squared_error" && file.Get<double?>("evaluation.stop_at_accuracy") is not null)
            Fault("evaluation.stop_at_accuracy", "half_squared_error is a regression, which has no accuracy; remove it");
        if (file.Get<string>("model.loss") == "half_squared_error" && source is not "external" && file.Has("data.classes"))
            Fault("data.classes", "half_squared_error is a regression, which has no classes; remove it");
    }

    // How many classes there are and whether there are test samples, only the data tell: see ExperimentSetup.
    private void CheckMetrics(IReadOnlyList<Metric> metrics)
    {
        var ofClasses = file.Get<string>("model.loss") != "half_squared_error";
        var asked = file.Get<ValueList<string>>("evaluation.metrics");
        var why = ofClasses ? "is for numbers as labels, and cross_entropy has classes" : "is for classes, and half_squared_error has none";
        foreach (var wrong in metrics.Where(metric => metric.OfClasses != ofClasses && asked?.Contains(metric.Name) == true))
        {
            var fitting = string.Join(", ", metrics.Where(metric => metric.OfClasses == ofClasses).Select(metric => metric.Name));
            Fault("evaluation.metrics", $"{wrong.Name} {why}; allowed: {fitting}");
        }

        if (file.External() > 0 && file.Get<bool>("evaluation.per_client"))
            Fault("evaluation.per_client", "external clients keep their data, on which nobody else can evaluate; use false");
        if (file.External() > 0 && file.Get<string>("evaluation.split") == EvaluationSection.Validation)
            Fault("evaluation.split", "external clients keep their data, of which nobody else can leave samples out; use test");
    }

    private void CheckModel(ModelKind? kind, AlgorithmEntry? algorithm)
    {
        if (kind is null)
            return;
        var word = file.Has("model.init") ? file.Get<WordOrFile>("model.init")?.Word : null;
        if (word == ModelSection.Stored && !kind.HasOwnStart)
            Fault("model.init", $"{kind.Name} brings no parameters; use kaiming_uniform");
        if (word == "kaiming_uniform" && kind.HasOwnStart)
            Fault("model.init", $"what layers {kind.Name} has is not known here; use stored, which takes the parameters of its file");
        if (kind == ExternalModel.Kind && file.Get<string>("data.source") is { } source && source != ExternalSource.Kind.Name)
            Fault("model.kind", $"external clients alone compute it, and {source} has samples here; use data.source: external");
        if (kind.HasOwnLoss)
            CheckOwnLoss(kind.Name);
        if (kind.IsOperator)
            CheckOperator(kind.Name);
        if (kind.IsOperator && algorithm is { AsksForLosses: true })
            Fault("algorithm.name", $"{algorithm.Name} compares losses, and a {kind.Name} has none; use one that takes gradients");
    }

    private void CheckOwnLoss(string kind)
    {
        foreach (var key in (string[])["evaluation.metrics", "evaluation.stop_at_accuracy"])
        {
            if (file.HasValue(key))
                Fault(key, $"a {kind} does not look at labels, so it cannot be right about them; remove it");
        }

        if (file.Get<string>("attack.kind") == "label_flip")
            Fault("attack.kind", $"label_flip changes labels, and a {kind} does not look at them; use sign_flip or another");
    }

    // What samples or clients have no losses for.
    private void CheckOperator(string kind)
    {
        string[] flags = ["evaluation.per_client", "evaluation.personalised"];
        foreach (var key in flags.Where(file.Get<bool>).Concat(file.HasValue("local.curriculum") ? ["local.curriculum"] : []))
            Fault(key, $"it compares losses, and a {kind} has none; remove it");

        if (file.Get<string>("participation.kind") == "difficulty")
            Fault("participation.kind", $"difficulty compares losses, and a {kind} has none; use another");
        if (file.HasValue("model.regulariser") && file.Get<string>("model.regulariser.kind") != "none")
            Fault("model.regulariser", $"it is part of a loss, and a {kind} has none; make it part of the data");
    }

    private void CheckPersonalised(AlgorithmEntry? algorithm)
    {
        if (file.External() > 0 && file.Get<bool>("evaluation.personalised"))
            Fault("evaluation.personalised", "external clients keep their data, on which nobody else can evaluate; use false");
        if (!file.HasValue("evaluation.fine_tune"))
            return;
        if (!file.Get<bool>("evaluation.personalised"))
            Fault("evaluation.fine_tune", "it is for evaluation.personalised: true; remove it, or set that");
        if (algorithm is { Kind: AlgorithmKind.Gossip } or { HasPersonalModels: true } or { AdaptationOption: not null })
            Fault("evaluation.fine_tune", $"{algorithm.Name} has models of its own for the clients; remove it");
    }

    private void CheckParticipation()
    {
        if (file.Clients() is { } clients && file.Get<long?>("participation.count") is { } count && count > clients)
            Fault("participation.count", $"{count} of {clients} clients cannot take part; use at most {clients}");
        var given = file.Get<ValueList<double>>("participation.probabilities")?.Count;
        if (given is not null && file.Clients() is { } expected && given != expected)
            Fault("participation.probabilities", $"{given} probabilities for {expected} clients; give one per client");
        if (file.Get<double?>("participation.min") is { } min && file.Get<double?>("participation.mean") is { } mean && min > mean)
            Fault("participation.min", $"{min} is above participation.mean {mean}; use at most {mean}");
    }

    private void CheckTopology()
    {
        if (!file.Has("topology") || file.Clients() is not { } nodes)
            return;
        if (nodes < 2)
            Fault("data.clients", "a topology needs at least 2 nodes; use at least 2 clients");
        if (file.Get<long?>("topology.degree") is { } degree && (degree >= nodes || degree * nodes % 2 != 0))
        {
            var remedy = $"the degree must be below {nodes} and degree times nodes even";
            Fault("topology.degree", $"no graph of {nodes} nodes has degree {degree}; {remedy}");
        }

        if (file.Get<long?>("topology.k") is { } k && (k >= nodes || k % 2 != 0))
            Fault("topology.k", $"{k} neighbours do not fit {nodes} nodes; use an even number below {nodes}");
    }

    // External clients get no files, and nobody but they themselves knows their data.
    private void CheckExternalClients(AlgorithmEntry? algorithm)
    {
        if (file.External() == 0)
            return;
        if (file.Has("participation.label_alpha"))
        {
            const string problem = "it needs the class counts of all clients, and nobody knows those of external ones";
            Fault("participation.label_alpha", $"{problem}; use probability or probabilities");
        }

        foreach (var option in algorithm?.Options.Where(option => option.Kind == OptionKind.WordOrFile) ?? [])
            CheckOption(option);
    }

    private void CheckNumber()
    {
        var (simulated, external) = (file.Get<long?>("data.clients"), file.External());
        if (file.Get<string>("data.source") == "external" && external == 0)
            Fault("data.external_clients", "source external has no other clients; give how many will join");
        if (simulated == 0 && external == 0)
            Fault("data.clients", "0 is out of range; allowed: a whole number >= 1, or 0 with external_clients");
        if (simulated == 0 && external > 0 && file.Get<SectionValues>("data.partition") is not null)
            Fault("data.partition", "with clients: 0 nobody gets samples; remove it");
        if (simulated + external > int.MaxValue)
            Fault("data.clients", $"{simulated} simulated and {external} external clients are more than {int.MaxValue}; use fewer");
    }

    private void CheckImage()
    {
        if (file.Get<ValueList<int>>("data.image") is not { } image)
            return;
        var size = image.Aggregate(1.0, (product, length) => product * length);
        if (image.Count == 3 && (file.Get<long?>("data.features") is { } features ? size == features : size <= Array.MaxLength))
            return;
        var isExternal = file.Get<string>("data.source") == "external";
        Fault("data.image", $"[{string.Join(", ", image)}] is no image{(isExternal ? " of data.features numbers" : "")}; "
            + $"give [channels, height, width]{(isExternal ? ", whose product is features" : "")}");
    }

    private void CheckNormalise()
    {
        const string numbers = "{ mean: [0.5], deviation: [0.25] }";
        if (file.Has("data.normalise.mean") != file.Has("data.normalise.deviation"))
            Fault("data.normalise", $"mean and deviation go together; give both, or true: {numbers}");
        if (file.NormalisesByData() && file.Simulated() == 0)
            Fault("data.normalise", $"no client has its samples here, which true would ask; give numbers: {numbers}");
    }

    private void CheckAugment(AlgorithmEntry? algorithm)
    {
        if (!file.HasValue("data.augment"))
            return;
        if (!file.Get<bool>("data.augment.flip") && file.Get<long?>("data.augment.crop") is 0)
            Fault("data.augment", "it changes nothing so; give flip: true or crop: 4, or remove it");
        foreach (var option in algorithm?.Options.Where(option => option.Surveying is not null) ?? [])
        {
            if (file.Get<WordOrFile>($"algorithm.{option.Name}")?.Word == option.Surveying)
                Fault("data.augment", $"{option.Surveying} of {algorithm!.Name} looks at images before they change; remove one of both");
        }
    }

    private void CheckOption(Option option)
    {
        var key = $"algorithm.{option.Name}";
        var value = file.Get<WordOrFile>(key);
        if (value?.Path is not null)
            Fault(key, $"external clients get no files; use {option.Default}");
        else if (value is not null && value.Word == option.Surveying)
            Fault(key, $"{value.Word} looks at the data of all clients, and external ones keep theirs; use {option.Default}");
    }

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
