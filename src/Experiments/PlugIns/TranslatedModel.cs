namespace Starling.Experiments.PlugIns;

/// <summary>A module of a plug-in that is computed from its <see cref="GraphFile"/>, without Python.</summary>
internal static class TranslatedModel
{
    /// <summary>Returns the catalogue with the module of the graph file of a run or submission, if that has one.</summary>
    /// <param name="catalogue">The catalogue.</param>
    /// <param name="folder">The directory that contains <c>inputs</c>.</param>
    /// <exception cref="InputException">The file is damaged or of a newer format.</exception>
    public static Catalogue AddStored(Catalogue catalogue, string folder) =>
        GraphFile.Find(folder) is { } file ? Add(catalogue, file) : catalogue;

    /// <summary>Returns the catalogue in which the module's name selects a graph file, whether or not a plug-in defines it.</summary>
    /// <exception cref="InputException">An option in the file has a built-in name.</exception>
    public static Catalogue Add(Catalogue catalogue, GraphFile file)
    {
        var name = file.Origin.Kind;
        if (file.Origin.Options.Any(option => IsBuiltInKey(option.Name)))
            throw new InputException($"{file.Source}: an option of the module has a built-in name; the file is damaged.");
        if (file.Origin.IsTask)
            return catalogue with { Models = [.. catalogue.Models.Select(kind => AddToTask(kind, file))] };
        Option[] keys = [.. file.Origin.Options.Select(option => option.ToOption()), ModuleKeys.Semantics, ModuleKeys.CpuBackend];
        var kind = new ModelKind(name, "A translated module.", keys, (options, task) => Create(file, options, task))
        {
            HasOwnStart = true,
            HasBuffers = true,
            IsTranslated = true,
        };
        return catalogue with { Models = [.. catalogue.Models.Where(other => other.Name != name), kind] };
    }

    /// <summary>Creates the model. New runs, stored runs, servers and external clients all come here.</summary>
    /// <exception cref="InputException">The file is damaged, or does not fit the experiment.</exception>
    public static Architecture Create(GraphFile file, OptionValues options, ModelTask task)
    {
        var name = file.Origin.Kind;
        task.RequireBias(name);
        if (options[ModuleKeys.CpuBackend.Name] is ModuleKeys.Python)
            throw new InputException($"model.cpu_backend: python contradicts {file.Source}; start a new run with the plug-in.");
        if (task.Context.PythonReason is { } reason)
            throw new InputException($"{file.Source}: {name} cannot run natively, because {reason}; start a new run with the plug-in.");
        options = options.With(ModuleKeys.CpuBackend.Name, ModuleKeys.Native);
        var model = file.CreateModel(options, task);
        var module = model.Module ?? new(options, [], [], _ => null);
        var state = new InitialState(model.Parameters, module.Tied, ListBuffers(model, module), model.Buffers);
        return model with
        {
            Module = module with
            {
                ReadParameters = state.Read,
                Notes = [$"{name} {DescribeBackend(task)}, so its Python code is not called during the run."],
                Unused = file.Origin.Unused,
                NeedsConstructionFix = file.Origin.NeedsConstructionFix,
                Recipe = file.Origin.Recipe,
            },
        };
    }

    /// <summary>Says what computes a translated model. The text follows its name.</summary>
    public static string DescribeBackend(ModelTask task) =>
        task.Context.IsForGpu ? "runs as a layer graph on the GPU" : "runs on Starling's native kernels";

    private static ModelKind AddToTask(ModelKind kind, GraphFile file)
    {
        if (!kind.IsTask || kind.Name != file.Origin.Kind)
            return kind;
        return kind with
        {
            Create = (options, task) => kind.Create(options, task with { Context = task.Context with { StoredGraph = file } }),
        };
    }

    private static bool IsBuiltInKey(string key) =>
        key == ModuleKeys.Semantics.Name
        || key == ModuleKeys.CpuBackend.Name
        || typeof(ModelSection).GetProperty(RecordBinder.PascalCase(key)) is not null;

    // The file has the buffers of model.init already, so InitialState needs only the names of those that it must skip.
    private static SafeTensor[] ListBuffers(Architecture model, PlugInModule module)
    {
        var changing = model.Buffers.Where(buffer => buffer.IsSaved).Select(buffer => buffer.Name).ToArray();
        var tied = module.Tied.Where(tie => changing.Contains(tie.Original)).Select(tie => tie.Name);
        return [.. module.Constants, .. changing.Concat(tied).Select(name => new SafeTensor(name, [], default))];
    }
}
