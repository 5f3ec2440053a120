namespace Starling.Experiments.Reading;

/// <summary>What must hold where the data are text or the model is a GPT.</summary>
internal sealed class LanguageRules(SectionValues file, ModelKind? model, FaultList faults)
{
    private const string NoClasses = "but text samples have none";

    private bool IsGpt => model?.Name == GptModel.Kind.Name;

    public void Check()
    {
        var source = file.Get<string>("data.source");
        if (IsGpt)
            CheckGpt(source);
        if (source != TextSource.Name)
            return;
        if (model is { ReadsText: false })
            Fault("model.kind", $"{model.Name} does not support data: {{ source: text }}; use gpt or a PyTorch module");
        if (file.Get<string>("model.loss") is not (null or "cross_entropy"))
            Fault("model.loss", "next-token prediction is multi-class classification; use cross_entropy");
        if (file.External() > 0)
        {
            Fault(
                "data.external_clients",
                "external clients are not supported with text data; use 0, and a data directory with one file per client");
        }

        if (file.HasValue("bilevel"))
            Fault("bilevel", "not supported with text data; remove it");
        foreach (var key in ((string[])["data.augment", "local.adversarial", "evaluation.adversarial"]).Where(file.HasValue))
            Fault(key, "tokens are discrete and cannot be perturbed or augmented; remove this key");
        CheckClasses();
        if (Whole("data.stride") < Whole("data.context"))
            CheckOverlap();
    }

    private void CheckGpt(string? source)
    {
        if (source is not (null or TextSource.Name))
            Fault("model.kind", "gpt needs data: { source: text }");
        if (Whole("model.width") is { } width && Whole("model.heads") is { } heads && GptModel.WidthFault(width, heads) is { } fault)
            Fault("model.width", fault);
        if (file.HasValue("local.privacy"))
        {
            Fault(
                "local.privacy",
                "gpt has no native kernel for per-sample clipping; remove this key, or use dp_fedavg for client-level privacy");
        }

        if (file.Get<string>("device") is not (null or "auto" or "cpu"))
            Fault("device", "gpt runs only on the CPU; use cpu or auto, or a model of kind torchscript");
    }

    private void CheckClasses()
    {
        var partition = file.Get<string>("data.partition.kind");
        if (partition is "dirichlet" or "dirichlet-per-client" or "pathological" or "shards")
            Fault("data.partition.kind", $"{partition} needs class labels, {NoClasses}; use iid or contiguous");
        if (partition == "feature-noise")
            Fault("data.partition.kind", "tokens are discrete, so feature noise cannot be added; use iid or contiguous");
        if (file.Get<string>("attack.kind") == "label_flip")
            Fault("attack.kind", $"label_flip needs class labels, {NoClasses}; use another attack, such as sign_flip");
        if (file.HasValue("participation.label_alpha"))
            Fault("participation.label_alpha", $"needs class labels, {NoClasses}; use probability or probabilities");
        if (file.Get<ValueList<string>>("evaluation.metrics")?.FirstOrDefault(name => name != TestMetrics.Perplexity.Name) is { } metric)
            Fault("evaluation.metrics", $"{metric} is not supported with text data; allowed: perplexity");
    }

    private void CheckOverlap()
    {
        if (file.Get<double>("evaluation.client_test_fraction") > 0)
            Fault("evaluation.client_test_fraction", "the test windows would overlap the training windows; use 0, or remove data.stride");
        if (file.HasValue("local.privacy") && !IsGpt)
            Fault("local.privacy", "the guarantee covers a single window, but overlapping windows share their text; remove data.stride");
    }

    // Defaults are int, and what is given is long.
    private long? Whole(string key) => file.Get<long?>(key) ?? file.Get<int?>(key);

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
