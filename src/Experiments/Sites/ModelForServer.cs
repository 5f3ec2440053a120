namespace Starling.Experiments.Sites;

/// <summary>
/// Experiments whose model a server need not know, since external clients alone compute it: names, shapes and first values of the
/// parameters are enough.
/// </summary>
internal static class ModelForServer
{
    /// <summary>Whether nobody but external clients computes the model, and the server may not have it: it is the user's own.</summary>
    /// <param name="experiment">The experiment.</param>
    public static bool MayBeUnknown(Experiment experiment) =>
        experiment.BuiltIn.Source == ExternalSource.Kind.Name
        && (IsInFile(experiment) || !Catalogue.BuiltIn.Models.Contains(KindOf(experiment)));

    /// <summary>Whether the model is in a file, which is code that no server needs to run.</summary>
    /// <param name="experiment">The experiment.</param>
    public static bool IsInFile(Experiment experiment) =>
        KindOf(experiment) is var kind && kind != ExternalModel.Kind && ClientCatalogue.FileOf(kind) is not null;

    /// <summary>Writes the parameters into a folder.</summary>
    /// <param name="experiment">The experiment; its model is made here.</param>
    /// <param name="folder">The folder; created if missing.</param>
    /// <returns>The same experiment with a model that any server takes.</returns>
    /// <exception cref="InputException">The experiment cannot be run.</exception>
    public static Experiment Write(Experiment experiment, string folder)
    {
        var setup = ExperimentSetup.Load(experiment, ComputeTarget.Host);
        var (start, path) = (setup.Start.ToArray(), Path.Combine(folder, $"{experiment.Model.Kind}.safetensors"));
        Directory.CreateDirectory(folder);
        SafeTensorsWriter.Write(
            path,
            PlugInModule.TensorsOf(setup.Architecture.Layout, start),
            [
                (ExternalModel.Section, ExternalConfiguration.ModelOf(setup)),
                .. setup.Kernels.Torch is { } kernels ? [(ExternalModel.Kernels, kernels)] : Array.Empty<(string, string)>(),
                .. ModuleMetadata.Collect(setup.Architecture),
            ]);
        return experiment with
        {
            Model = experiment.Model with
            {
                Kind = ExternalModel.Kind.Name,
                Init = setup.Problem.Parts is { HasAdapters: true }
                    ? new(null, WithAdapters(folder, start, setup.Architecture.Layout.Dim))
                    : new(ModelSection.Stored, null),
                Parts = setup.Experiment.Model.Parts,
                Buffers = setup.Experiment.Model.Buffers,
                Options = ExternalModel.Kind.Values(("path", path)).With(ModelSchema.ClassWeights.Name, ClassWeights.Find(experiment)),
            },
        };
    }

    // They are drawn behind the model's own numbers, of which a server does not know how many there are.
    private static string WithAdapters(string folder, float[] start, int dim)
    {
        var path = Path.Combine(folder, "start.npz");
        using var npz = new NpzWriter(path);
        npz.Add<float>("params", [dim], start.AsSpan(0, dim));
        npz.Add<float>("adapters", [start.Length - dim], start.AsSpan(dim));
        npz.Complete();
        return path;
    }

    private static ModelKind KindOf(Experiment experiment) => experiment.Catalogue.Models.Named(experiment.Model.Kind);
}
