namespace Starling.Experiments.Reading;

/// <summary>What must hold where the data are text or the model is a GPT.</summary>
internal sealed class LanguageRules(SectionValues file, ModelKind? model, FaultList faults)
{
    private const string NoClasses = "and a window of text has none";

    private bool IsGpt => model?.Name == GptModel.Kind.Name;

    public void Check()
    {
        var source = file.Get<string>("data.source");
        if (IsGpt)
            CheckGpt(source);
        if (source != TextSource.Name)
            return;
        if (model is { ReadsText: false })
            Fault("model.kind", $"gpt reads data: {{ source: text }}, and {model.Name} does not; use gpt, or a module of PyTorch");
        if (file.Get<string>("model.loss") is not (null or "cross_entropy"))
            Fault("model.loss", "the next token is one of many; use cross_entropy");
        if (file.External() > 0)
            Fault("data.external_clients", "clients from outside cannot join with text; use 0, and a folder with a file for each client");
        if (file.HasValue("bilevel"))
            Fault("bilevel", "it is not for text; remove it");
        foreach (var key in ((string[])["data.augment", "local.adversarial", "evaluation.adversarial"]).Where(file.HasValue))
            Fault(key, "tokens are no measurements that could be moved; remove it");
        CheckClasses();
        if (Whole("data.stride") < Whole("data.context"))
            CheckOverlap();
    }

    private void CheckGpt(string? source)
    {
        if (source is not (null or TextSource.Name))
            Fault("model.kind", "gpt reads data: { source: text }");
        if (Whole("model.width") is { } width && Whole("model.heads") is { } heads && GptModel.WidthFault(width, heads) is { } fault)
            Fault("model.width", fault);
        if (file.HasValue("local.privacy"))
            Fault("local.privacy", "gpt has no closed form for clipping each sample; remove it, or hide whole clients with dp_fedavg");
        if (file.Get<string>("device") is not (null or "auto" or "cpu"))
            Fault("device", "gpt is computed by the processor; use cpu or auto, or a module of kind torchscript");
    }

    private void CheckClasses()
    {
        var partition = file.Get<string>("data.partition.kind");
        if (partition is "dirichlet" or "dirichlet-per-client" or "pathological" or "shards")
            Fault("data.partition.kind", $"{partition} goes by classes, {NoClasses}; use iid or contiguous");
        if (partition == "feature-noise")
            Fault("data.partition.kind", "tokens are no measurements that could be noisy; use iid or contiguous");
        if (file.Get<string>("attack.kind") == "label_flip")
            Fault("attack.kind", $"label_flip changes classes, {NoClasses}; use sign_flip or another");
        if (file.HasValue("participation.label_alpha"))
            Fault("participation.label_alpha", $"it goes by classes, {NoClasses}; use probability or probabilities");
        if (file.Get<ValueList<string>>("evaluation.metrics")?.FirstOrDefault(name => name != TestMetrics.Perplexity.Name) is { } metric)
            Fault("evaluation.metrics", $"{metric} is not for text; allowed: perplexity");
    }

    private void CheckOverlap()
    {
        if (file.Get<double>("evaluation.client_test_fraction") > 0)
            Fault("evaluation.client_test_fraction", "such windows would overlap those trained on; use 0, or leave data.stride out");
        if (file.HasValue("local.privacy") && !IsGpt)
            Fault("local.privacy", "it hides one window, whose text is in its neighbours too; leave data.stride out");
    }

    // Defaults are int, and what is given is long.
    private long? Whole(string key) => file.Get<long?>(key) ?? file.Get<int?>(key);

    private void Fault(string key, string problem) => faults.Add(file.PlaceOf(key), key, problem);
}
