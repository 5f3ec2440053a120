namespace Starling.Training.Models;

/// <summary>The keys of section <c>model</c> that a module from a plug-in has beside its own options.</summary>
internal static class ModuleKeys
{
    /// <summary>The values of <see cref="CpuBackend"/>.</summary>
    public const string Native = "native", Python = "python";

    /// <summary>The value of <see cref="Semantics"/> that keeps batches whole and follows a mean loss.</summary>
    public const int Corrected = 2;

    /// <summary>The value of <see cref="Semantics"/> that also leaves out a last batch of one sample under BatchNorm.</summary>
    public const int ForBatchNorm = 3;

    /// <summary>
    /// The key that marks an experiment whose module a stored run may have trained wrongly. Only such a module gets it, so that other
    /// experiments keep their hashes and suit clients without the key. A stored experiment that lacks it gets a finding.
    /// </summary>
    public static Option Semantics { get; } = new(
        "python_semantics", OptionKind.Integer, "Set by Starling for a module that has BatchNorm, needs whole batches or has a mean loss.")
    {
        IsLater = true,
        Min = Corrected,
        Max = ForBatchNorm,
    };

    /// <summary>The key that selects and records what computes the module. Stored runs without it stay in Python.</summary>
    public static Option CpuBackend { get; } = new("cpu_backend", OptionKind.Word, "Whether the module runs as a layer graph or in Python.")
    {
        Words = [Native, Python],
        DefaultText = "native if the module can be translated",
        IsLater = true,
    };

    /// <summary>Whether a kind has <see cref="CpuBackend"/>, and not an option of its own with that name.</summary>
    public static bool HasBackend(ModelKind kind) => kind.Options.Any(option => ReferenceEquals(option, CpuBackend));
}
