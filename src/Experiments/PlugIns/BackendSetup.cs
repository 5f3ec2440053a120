namespace Starling.Experiments.PlugIns;

/// <summary>
/// The key <c>model.cpu_backend</c> outside an experiment file. External clients may reject it, so they are not sent the key,
/// and follow the server's kernel signature instead.
/// </summary>
internal static class BackendSetup
{
    private static string Line => $"\n  {ResNetModel.CpuBackend.Name}: {ResNetModel.Native}\n";

    /// <summary>Returns the experiment with the key set, or removed for null. Models without that key are left alone.</summary>
    public static Experiment WithBackend(Experiment experiment, string? backend) =>
        experiment.Model is var model && experiment.BuiltIn.Model == ResNetModel.Kind.Name
            ? experiment with { Model = model with { Options = model.Options.With(ResNetModel.CpuBackend.Name, backend) } }
            : experiment;

    /// <summary>Returns the experiment without the key, whether its model is built in or a module.</summary>
    public static Experiment WithoutBackend(Experiment experiment)
    {
        var model = experiment.Model;
        return HasModuleBackend(experiment)
            ? experiment with { Model = model with { Options = model.Options.With(ModuleKeys.CpuBackend.Name, null) } }
            : WithBackend(experiment, null);
    }

    /// <summary>Whether the model is a module of a plug-in that has the key.</summary>
    public static bool HasModuleBackend(Experiment experiment) =>
        ModuleKeys.HasBackend(experiment.Catalogue.Models.Named(experiment.Model.Kind));

    /// <summary>Returns the value of the key for a module of a plug-in, or null.</summary>
    public static string? FindModuleBackend(Experiment experiment) =>
        HasModuleBackend(experiment) ? experiment.Model.Options.TextOrNull(ModuleKeys.CpuBackend.Name) : null;

    /// <summary>Returns the experiment with the backend of a server's kernel signature, or the native one for null.</summary>
    public static Experiment ForKernels(Experiment experiment, string? kernels) => WithBackend(
        experiment, kernels?.Contains(ResNetModel.Libtorch, StringComparison.Ordinal) == true ? ResNetModel.Libtorch : ResNetModel.Native);

    /// <summary>Returns a resolved file as the versions without the key wrote it.</summary>
    public static string WithoutKey(string resolved) => resolved.Replace(Line, "\n", StringComparison.Ordinal);
}
