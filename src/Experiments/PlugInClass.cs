namespace Starling.Experiments;

/// <summary>A task, client or algorithm of a Python plug-in.</summary>
/// <param name="Notes">What a run that names it should say, one sentence each.</param>
/// <param name="ChangesOptionsOfInit">Whether some values differ from the default of an option that <c>__init__</c> may read.</param>
internal sealed record PlugInClass(string Name, IReadOnlyList<string> Notes, Func<OptionValues, bool> ChangesOptionsOfInit)
{
    /// <summary>Why an algorithm may need the module or the samples in Python, such as "uses batch.inputs". Null if it does not.</summary>
    public string? ModuleUse { get; init; }

    /// <summary>Whether an algorithm may call both <c>f.model</c> and <c>f.gradient</c>, <c>f.train</c> or <c>f.loss</c>.</summary>
    public bool MixesModelAndRequests { get; init; }
}
