using System.Text.Json;

namespace Starling.Python;

/// <summary>The classes and functions of the user's file as entries of a catalogue.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="content">A worker's description of the file.</param>
internal sealed class PythonKinds(PythonProgram program, JsonElement content)
{
    private readonly PythonDefinition[] _models = Read(content, "models", typeof(ModelSection), [ModuleKeys.Semantics]);
    private readonly PythonDefinition[] _sources = Read(content, "sources", typeof(DataSection), PythonSource.CommonKeys);
    private readonly PythonDefinition[] _algorithms =
        Read(content, "algorithms", typeof(AlgorithmSection), [PythonAlgorithmKind.Weighting]);
    private readonly PythonDefinition[] _gossip = Read(content, "gossip", typeof(AlgorithmSection), []);
    private readonly PythonDefinition[] _topologies = Read(content, "topologies", typeof(KindSection), []);
    private readonly PythonDefinition[] _compressors = Read(content, "compressors", typeof(CompressorSection), []);
    private readonly PythonDefinition[] _participation = Read(content, "participation", typeof(KindSection), []);
    private readonly PythonDefinition[] _tasks = Read(content, "tasks", typeof(ModelSection), TaskModel.CommonKeys);
    private readonly PythonDefinition[] _clients = Read(content, "clients", typeof(ModelSection), []);

    /// <inheritdoc cref="ProgramSource.Helpers"/>
    public IReadOnlyList<string> Helpers =>
        [.. _models.Concat(_sources).Concat(_algorithms).Concat(_gossip).Where(kind => !kind.IsOwnClass).Select(kind => kind.Name)];

    /// <summary>The names of the algorithms that the file imports.</summary>
    public IReadOnlyList<string> ImportedAlgorithms =>
        [.. _algorithms.Concat(_gossip).Where(kind => !kind.IsOwnClass).Select(kind => kind.Name)];

    /// <summary>The tasks, clients and algorithms that an experiment can name.</summary>
    public IReadOnlyList<PlugInClass> Classes =>
    [
        .. from kind in _tasks.Concat(_clients).Concat(_algorithms).Concat(_gossip)
           where kind.Fault is null
           select DescribeClass(kind),
    ];

    /// <summary>Adds them to what experiment files may name.</summary>
    public Catalogue AddTo(Catalogue catalogue) => catalogue with
    {
        Models = Joined(
            Joined(
                Joined(catalogue.Models, _clients, kind => new ClientModel(program, kind).Kind), _tasks,
                kind => new TaskModel(program, kind).Kind),
            _models, kind => new PythonModule(program, kind).Kind),
        Algorithms = Joined(catalogue.Algorithms, [.. _algorithms, .. _gossip], CreateAlgorithm),
        Topologies = Joined(catalogue.Topologies, _topologies, kind => PythonTopology.CreateKind(program, kind)),
        Compressors = Joined(catalogue.Compressors, _compressors, kind => PythonCompressor.CreateKind(program, kind)),
        Participation = Joined(catalogue.Participation, _participation, kind => PythonParticipation.CreateKind(program, kind)),
        Sources = Joined(
            Joined(catalogue.Sources, [.. _tasks, .. _clients], kind => new TaskSource(program, kind).Kind), _sources,
            kind => new PythonSource(program, kind).Kind),
    };

    private static PlugInClass DescribeClass(PythonDefinition kind)
    {
        var signature = kind.Content.TryGetProperty("signature", out _) ? AlgorithmSignature.Read(kind) : new();
        return new(kind.Name, PythonDefinition.Texts(kind.Content.GetProperty("notes")), kind.ChangesOptionsOfInit)
        {
            ModuleUse = signature.ModuleUse,
            MixesModelAndRequests = signature.MixesModelAndRequests,
        };
    }

    private static PythonDefinition[] Read(JsonElement content, string list, Type section, IReadOnlyList<Option> keys) =>
        [.. content.GetProperty(list).EnumerateArray().Select(kind => new PythonDefinition(kind, section, keys))];

    private static T[] Joined<T>(IReadOnlyList<T> known, PythonDefinition[] own, Func<PythonDefinition, T> create)
        where T : Kind => [.. known, .. own.Select(kind => WithFault(create(kind), kind.Fault))];

    private static T WithFault<T>(T kind, string? fault)
        where T : Kind => (T)((Kind)kind with { Fault = fault });

    private AlgorithmEntry CreateAlgorithm(PythonDefinition kind) =>
        new PythonAlgorithmKind(program, kind, _gossip.Contains(kind)).CreateEntry();
}
