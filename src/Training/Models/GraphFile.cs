using System.Numerics.Tensors;
using System.Text.Json;
using Starling.Training.Graphs;

namespace Starling.Training.Models;

/// <summary>
/// A translated module as a safetensors file. As for an <see cref="ExternalModel"/>, the tensors are the initial values. The graph's
/// constants follow them, and the metadata have the graph, its <see cref="GraphOrigin"/> and the <see cref="ModuleMetadata"/>.
/// </summary>
internal sealed class GraphFile
{
    /// <summary>The name of the file among the inputs of a run or submission.</summary>
    public const string Name = "starling-graph.safetensors";

    private const string OriginKey = "module";
    private const string GraphKey = "graph";

    // This leaves room for the list of tensors in the 16 MiB that a header may have.
    private const int MaxMetadataBytes = 14 << 20;

    private readonly Lazy<Content> _content;
    private readonly Lazy<LayerGraph> _graph;

    private GraphFile(string source, GraphOrigin origin, Func<Content> load)
    {
        Source = source;
        Origin = origin;
        _content = new(load);
        _graph = new(ParseGraph);
    }

    /// <summary>What error messages call it.</summary>
    public string Source { get; }

    public GraphOrigin Origin { get; }

    /// <summary>The file that it is read from, or null if it is only in memory.</summary>
    public string? Path { get; private init; }

    /// <summary>Reads the origin. The rest is read and checked by <see cref="CreateModel"/>.</summary>
    /// <exception cref="InputException">The file is missing, damaged or of a newer format.</exception>
    public static GraphFile Open(string path)
    {
        var origin = GraphOrigin.Parse(SafeTensorsReader.ReadMetadata(path, OriginKey), path);
        return new(path, origin, () => ReadContent(path)) { Path = path };
    }

    /// <summary>Opens the file in the directory <c>inputs</c> below a directory, or returns null if there is none.</summary>
    /// <exception cref="InputException">The file is damaged or of a newer format.</exception>
    public static GraphFile? Find(string folder) => File.Exists(Locate(folder)) ? Open(Locate(folder)) : null;

    /// <summary>Returns the path that the file has below the directory of a run or submission.</summary>
    public static string Locate(string folder) => System.IO.Path.Combine(folder, "inputs", Name);

    /// <summary>Puts a new translation together.</summary>
    /// <param name="origin">The module.</param>
    /// <param name="graph">The graph, as JSON.</param>
    /// <param name="constants">The constants that it names.</param>
    /// <param name="inPython">The module as Python computes it.</param>
    /// <param name="start">The initial values of all tensors in its layout.</param>
    /// <exception cref="InputException">The file could not be read again.</exception>
    public static GraphFile Create(
        GraphOrigin origin, string graph, IEnumerable<SafeTensor> constants, Architecture inPython, float[] start)
    {
        const string source = "its graph file";
        var originText = origin.ToJson();
        var stateDict = ModuleMetadata.Collect(inPython).FirstOrDefault().Text;
        var metadataBytes = JsonEncodedText.Encode(originText + graph + stateDict).EncodedUtf8Bytes.Length;
        if (metadataBytes > MaxMetadataBytes || !ModuleMetadata.HasRoomFor(inPython))
            throw new InputException($"{source}: the graph or the constant buffers are too large");
        if (!TensorPrimitives.IsFiniteAll<float>(start))
            throw new InputException($"{source}: an initial value is not finite");
        var content = new Content(graph, stateDict, [.. PlugInModule.TensorsOf(inPython.Layout, start), .. constants]);
        return new(source, GraphOrigin.Parse(originText, source), () => content);
    }

    /// <summary>Writes the file to a stream.</summary>
    public void Write(Stream stream)
    {
        var content = _content.Value;
        List<(string, string)> metadata = [(OriginKey, Origin.ToJson()), (GraphKey, content.Graph)];
        if (content.StateDict is { } stateDict)
            metadata.Add((ModuleMetadata.Key, stateDict));
        SafeTensorsWriter.WriteTo(stream, content.Tensors, metadata);
    }

    /// <summary>Checks the whole file, and returns the model that it describes.</summary>
    /// <exception cref="InputException">The file is damaged, or was made for other settings or data.</exception>
    public Architecture CreateModel(OptionValues options, ModelTask task)
    {
        if (GraphOrigin.DescribeSettings(Origin.Options, options, task.Context) != Origin.Settings)
        {
            throw new InputException(
                $"{Source}: {Origin.Kind} was translated with another seed, model.buffers or model option than this experiment has; "
                + "start a new run with the plug-in.");
        }

        var content = _content.Value;
        var graph = ReadGraph();
        SafeTensor[] initial = [.. content.Tensors.Where(tensor => !IsConstant(tensor))];
        var model = GraphModel.Create(graph, task, MatchInitialValues(initial, graph.Layout));
        model = ModuleMetadata.AddTo(model, content.StateDict, Source, options);
        if (model.Buffers.Count != graph.BufferCount)
            throw new InputException($"{Source}: the graph and the state dict list different buffers; the file is damaged.");
        return model with { Graph = this };
    }

    /// <summary>Reads and checks the graph with its constants.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public LayerGraph ReadGraph() => _graph.Value;

    /// <summary>Whether another translation has the same nodes, loss and constants.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public bool HasGraph(string graph, IReadOnlyList<SafeTensor> constants)
    {
        var own = _content.Value.Tensors.Where(IsConstant).ToLookup(tensor => tensor.Name);
        return graph == _content.Value.Graph
            && constants.All(constant => own[constant.Name].Any(tensor => tensor.Data.Span.SequenceEqual(constant.Data.Span)));
    }

    /// <summary>Returns the SHA-256 of the nodes and the loss, and that of the constants and the saved buffers.</summary>
    /// <exception cref="InputException">The file is damaged.</exception>
    public (string Nodes, string Constants) ComputeHashes()
    {
        var content = _content.Value;
        using var constants = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        constants.AppendData(Encoding.UTF8.GetBytes(content.StateDict ?? ""));
        foreach (var tensor in content.Tensors.Where(IsConstant).OrderBy(tensor => tensor.Name, StringComparer.Ordinal))
        {
            constants.AppendData(Encoding.UTF8.GetBytes($"\n{tensor.Name} {tensor.Data.Length}\n"));
            constants.AppendData(MemoryMarshal.AsBytes(tensor.Data.Span));
        }

        var nodes = SHA256.HashData(Encoding.UTF8.GetBytes(content.Graph));
        return (Convert.ToHexStringLower(nodes), Convert.ToHexStringLower(constants.GetHashAndReset()));
    }

    private LayerGraph ParseGraph()
    {
        var content = _content.Value;
        if (content.Tensors.DistinctBy(tensor => tensor.Name).Count() != content.Tensors.Count)
            throw new InputException($"{Source}: two tensors have the same name; the file is damaged.");
        var constants = content.Tensors.Where(IsConstant).ToDictionary(tensor => tensor.Name, tensor => tensor.Data.ToArray());
        return GraphReader.Read(content.Graph, constants, Source);
    }

    private static bool IsConstant(SafeTensor tensor) => tensor.Name.StartsWith('#');

    private static Content ReadContent(string path) => new(
        SafeTensorsReader.ReadMetadata(path, GraphKey) ?? throw new InputException($"{path}: there is no graph; the file is damaged."),
        SafeTensorsReader.ReadMetadata(path, ModuleMetadata.Key),
        SafeTensorsReader.Read(path));

    private InitialValues[] MatchInitialValues(SafeTensor[] tensors, ParameterLayout layout)
    {
        var byName = tensors.ToDictionary(tensor => tensor.Name);
        if (tensors.Length != layout.Slots.Count)
            throw new InputException($"{Source}: the number of tensors is not that of the graph; the file is damaged.");
        List<InitialValues> initial = [];
        foreach (var slot in layout.Slots)
        {
            if (!byName.TryGetValue(slot.Name, out var tensor) || !tensor.Shape.SequenceEqual(slot.Shape.Select(size => (long)size)))
                throw new InputException($"{Source}: the tensor '{slot.Name}' is missing or has another shape; the file is damaged.");
            initial.Add((_, values) => tensor.Data.Span.CopyTo(values));
        }

        return [.. initial];
    }

    private sealed record Content(string Graph, string? StateDict, IReadOnlyList<SafeTensor> Tensors);
}
