namespace Starling.Experiments.Prediction;

/// <summary>The final model of a run or a site, rebuilt from model.safetensors without its experiment or training data.</summary>
internal sealed class SavedModel
{
    private const string FileName = "model.safetensors";
    private const string SameSamples = "give samples like those that the model was trained on.";

    private readonly string _path;
    private readonly Manifest? _manifest;
    private readonly GraphFile? _graph;
    private readonly Catalogue _catalogue;
    private readonly ModelKind? _pythonKind;

    /// <summary>Opens a model file, or the directory that contains it.</summary>
    /// <param name="catalogue">Has the plug-in that the user named, if any. The copy in a run directory is never executed unasked.</param>
    /// <exception cref="InputException">There is no such model, or it needs another plug-in.</exception>
    public SavedModel(string path, Catalogue catalogue)
    {
        _catalogue = catalogue;
        _path = LocateFile(Path.GetFullPath(path));
        var stored = StoredModel.ReadSafeTensors(_path, Catalogue.BuiltIn);
        Description = stored.Description;
        if (stored.Origin == DescriptionOrigin.Partial || Description.Normalisation is { Mean.Count: 0 })
        {
            throw new InputException(
                $"{_path}: this version finds no complete record of the model and its inputs in the file; use the {FileName} of a "
                + "Starling run, with the version that wrote it or a later one.");
        }

        _manifest = File.Exists(Folder.Manifest) ? Manifest.Read(Folder.Manifest) : null;
        if (_manifest is { HasPersonalPart: true })
            throw new InputException($"{_path}: the personal part of this global model is untrained; use the model of a site.");
        var isBuiltIn = Catalogue.BuiltIn.Models.Any(kind => kind.Name == Kind && (kind.IsBuiltInGraph || kind == CharLstmModel.Kind))
            && !Description.Settings.ContainsKey(ModelDescription.ProgramHash);
        if (isBuiltIn)
            return;
        if (GraphFile.Find(Folder.Path) is { Origin.IsTask: false } graph && graph.Origin.Kind == Kind)
            _graph = graph;
        else
            _pythonKind = FindPythonKind();
    }

    /// <summary>Whether a Python worker applies it.</summary>
    public bool IsInPython => _pythonKind is not null;

    /// <summary>Whether the user has defined it, so that its outputs may be probabilities.</summary>
    public bool IsModule => IsInPython || _graph is not null;

    public ModelDescription Description { get; }

    /// <summary>Whether it predicts classes, and not values.</summary>
    public bool HasClasses => Loss != "half_squared_error";

    /// <summary>The shape of the images that it was trained on, or null.</summary>
    public ImageShape? Image => Description.Settings.ContainsKey("data.image")
        ? SourceOptions.ImageOf(ParseExperiment("kind: linear").Data.Options)
        : null;

    private string Kind => Description.Settings.GetValueOrDefault("model.kind", "").Trim('"');

    private string Loss => Description.Settings.GetValueOrDefault("model.loss", "cross_entropy");

    private RunFolder Folder => new(Path.GetDirectoryName(_path)!);

    /// <summary>Builds the model on the CPU, for samples with the given number of features.</summary>
    /// <exception cref="InputException">The file is damaged, or the model takes other samples.</exception>
    public LoadedModel Build(int features)
    {
        if (_pythonKind is not null)
            return BuildInPython(_pythonKind, features);
        var tensors = SafeTensorsReader.Read(_path);
        var classes = CountClasses(tensors);
        var hasBias = tensors.Any(tensor => tensor.Name.EndsWith("bias", StringComparison.Ordinal));
        var task = new ModelTask(new(features, classes, Image), ModelStage.ParseLoss(Loss), ComputeTarget.Host, hasBias);
        var model = _graph is null ? CreateBuiltIn(task) : GraphModel.Create(_graph.ReadGraph(), task, []);
        var values = new float[model.Layout.Dim];
        CopyTensors(tensors, model.Layout, values, $"samples with {features} features; {SameSamples}");
        return new(model, values, classes, []);
    }

    private LoadedModel BuildInPython(ModelKind kind, int features)
    {
        var recipe = ModuleRecipe.Read(_path);
        if (recipe is not null && recipe.Told.Features != features)
            throw new InputException($"{_path}: the model needs {recipe.Told.Features} features, not {features}; {SameSamples}");
        var tensors = PlugInModule.ReadWithoutOthers(_path);
        var classes = recipe?.Told.Classes ?? Description.Classes?.Count ?? CountClasses(tensors);
        var task = new ModelTask(new(features, classes, Image), ModelStage.ParseLoss(Loss), ComputeTarget.Host);
        var module = new SavedModule(_path, kind, Description, _manifest);
        var (model, values) = module.Create(task, tensors, recipe?.CreateOptions(kind) ?? ParseModel(_catalogue).Options, recipe?.Seed);
        CopyTensors(tensors, model.Parameters, values, $"{Kind} with {features} features; {SavedModule.Remedy}");
        module.CheckUnchanged(model, _catalogue.Program!);
        return new(model, values, HasClasses ? classes : 0, [.. model.Module!.Notes]);
    }

    private void CopyTensors(IReadOnlyList<SafeTensor> tensors, ParameterLayout layout, float[] values, string misfit)
    {
        var byName = tensors.ToLookup(tensor => tensor.Name);
        foreach (var slot in layout.Slots)
        {
            var tensor = byName[slot.Name].FirstOrDefault()
                ?? throw new InputException($"{_path}: the tensor '{slot.Name}' is missing; restore the file from a copy.");
            if (!tensor.Shape.SequenceEqual(slot.Shape.Select(size => (long)size)))
            {
                throw new InputException(
                    $"{_path}: '{slot.Name}' has the shape ({string.Join(", ", tensor.Shape)}), which does not fit {misfit}");
            }

            tensor.Data.CopyTo(values.AsMemory(slot.Offset));
        }
    }

    private static string LocateFile(string path)
    {
        if (Directory.Exists(path))
            path = Path.Combine(path, FileName);
        else if (Path.GetFileName(path) == "model.npz")
            path = Path.ChangeExtension(path, ".safetensors");
        if (Path.GetFileName(path) == RunFolder.BestModelName && !File.Exists(path))
            throw new InputException($"{path}: there is no such file; a run writes it only with a key such as output.best: test_accuracy.");
        return File.Exists(path) && SafeTensorsReader.IsOne(path) ? path : throw new InputException(
            $"{path}: there is no model here; give the directory of a complete run, or a site's {FileName}.");
    }

    private int CountClasses(IReadOnlyList<SafeTensor> tensors)
    {
        if (Loss != "cross_entropy")
            return HasClasses ? 2 : 0;
        if (_graph is not null)
            return _graph.ReadGraph().Outputs;

        // The variables of a bilevel problem may follow the output layer, with the same shapes.
        var output = tensors.LastOrDefault(tensor => tensor.Shape.Length == 2 && tensor.Name.EndsWith("weight", StringComparison.Ordinal));
        return (int)(output?.Shape[0] ?? throw new InputException($"{_path}: there is no output layer; restore the file from a copy."));
    }

    private Architecture CreateBuiltIn(ModelTask task)
    {
        var model = ParseModel(Catalogue.BuiltIn);
        return task.Create(Catalogue.BuiltIn.Models.Named(model.Kind), model.Options);
    }

    private ModelSection ParseModel(Catalogue catalogue)
    {
        var keys = Description.Settings.Where(setting => setting.Key.StartsWith("model.", StringComparison.Ordinal))
            .Select(setting => $"{setting.Key["model.".Length..]}: {setting.Value}");
        return ParseExperiment(string.Join(", ", keys), catalogue).Model;
    }

    // The settings are YAML, so the reader of experiment files checks them. The data is never loaded.
    private Experiment ParseExperiment(string model, Catalogue? catalogue = null) => ExperimentFile.Parse(
        $$"""
        name: predict
        rounds: 1
        data:
          source: npz
          path: {{YamlText.Quote(_path)}}
          clients: 1
          image: {{Description.Settings.GetValueOrDefault("data.image", "null")}}
        model: { {{model}} }
        local: { steps: 1, batch_size: 2, learning_rate: 1 }
        algorithm: { name: fedavg }
        """,
        _path,
        catalogue: catalogue);

    private ModelKind FindPythonKind()
    {
        // A task or a client is its own data source.
        var source = Description.Settings.GetValueOrDefault("data.source", "").Trim('"');
        var kind = _catalogue.Models.Except(Catalogue.BuiltIn.Models).FirstOrDefault(kind => kind.Name == Kind);
        var isBuiltIn = Catalogue.BuiltIn.Models.Any(model => model.Name == Kind)
            && !Description.Settings.ContainsKey(ModelDescription.ProgramHash);
        var isModule = source != Kind && source != TextSource.Name && !isBuiltIn
            && ModuleRecipe.Read(_path)?.Task is null && kind is null or { IsInPython: true, IsTask: false };
        var name = _manifest?.Program?.Name;
        if (!isModule || Path.GetExtension(name) is ".cs" or ".dll")
        {
            throw new InputException(
                $"{_path}: predict applies built-in models and plain PyTorch modules to tables and images, but not {Kind} on {source}. "
                + (kind is { WrappedCode.Count: > 0 } ? DescribeCSharpCall() : DescribePythonCall()));
        }

        if (_catalogue.Program is { } plugIn)
            return kind ?? throw new InputException($"{plugIn.Name} does not define the model {Kind}; {SavedModule.Remedy}");
        throw new InputException(
            $"{_path}: {Kind} runs in Python; name its plug-in first, as in `starling predict {name ?? "net.py"} MODEL DATA`.");
    }

    private string DescribePreparation()
    {
        List<string> steps = [];
        if (Description.Columns is not null)
            steps.Add("the order of the columns");
        if (Description.Table?.CreateRules().NeedsEncoding == true)
            steps.Add("the encoding of data.categories and data.missing");
        if (Description.Settings.ContainsKey("data.tokens"))
            steps.Add("the tokens of data.tokens");
        if (Description.Normalisation is not null)
            steps.Add("the mean and deviation of data.normalise, unless the module comes from run.model() or LoadWeights");
        var general = Image is null ? "the transforms of the training data" : "the pixel scale and transforms of the training images";
        return steps.Count == 0 ? general : $"{general}, including {string.Join(", and ", steps)} (see the file's metadata)";
    }

    private string DescribeCSharpCall() =>
        $"In C#, prepare the inputs with {DescribePreparation()}, and call LoadWeights and eval on your module.";

    private string DescribePythonCall()
    {
        var call = $"model.load_state_dict(safetensors.torch.load_file({YamlText.QuoteAlways(_path)}))";
        var isBest = _path == Folder.BestModel;
        if (File.Exists(Folder.In("model.pt")) && !isBest)
            call = $"model = torch.jit.load({YamlText.QuoteAlways(Folder.In("model.pt"))})";
        else if (_manifest is not null && SafeTensorsReader.ReadMetadata(_path, "python_model") is not null)
            call = $"model = starling.load({YamlText.QuoteAlways(Folder.Path)}).model({(isBest ? "best=True" : "")})";
        return $"In Python, first prepare the inputs with {DescribePreparation()}. Then call:\n"
            + $"  {call}\n  outputs = model.eval()(inputs)";
    }
}

/// <summary>A saved model that is ready to be applied.</summary>
/// <param name="Values">Its parameters and changing buffers.</param>
/// <param name="Classes">The number of classes, which is 0 for regression.</param>
internal sealed record LoadedModel(Architecture Model, float[] Values, int Classes, IReadOnlyList<string> Notes);
