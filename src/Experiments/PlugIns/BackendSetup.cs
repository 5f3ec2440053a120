namespace Starling.Experiments.PlugIns;

/// <summary>
/// The key <c>model.cpu_backend</c> outside an experiment file. External clients may reject it, so they are not sent the key,
/// and follow the server's kernel signature instead.
/// </summary>
internal static class BackendSetup
{
    private const string Key = "model.cpu_backend";

    private static string Line => $"\n  {ResNetModel.CpuBackend.Name}: {ResNetModel.Native}\n";

    /// <summary>Returns the experiment without the key, whether its model is built in or a module.</summary>
    public static Experiment WithoutBackend(Experiment experiment) =>
        HasModuleBackend(experiment) ? experiment.With(Key, null) : WithBackend(experiment, null);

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

    private static Experiment WithBackend(Experiment experiment, string? backend) =>
        experiment.BuiltIn.Model == ResNetModel.Kind.Name ? experiment.With(Key, backend) : experiment;
}
