using System.Text.Json;

namespace Starling.Python.Algorithms;

/// <summary>The shapes and initial values of a Python algorithm's tensors. Those that its <c>init</c> omits are d zeros.</summary>
internal sealed class DeclaredTensors
{
    private readonly int _dim;
    private readonly Dictionary<string, TensorSpec> _specs;
    private readonly Dictionary<string, float[]> _initial = [];

    /// <exception cref="InputException"><c>init</c> failed, or its result is invalid.</exception>
    public DeclaredTensors(PythonRule rule, RuntimeSettings settings)
    {
        _dim = settings.Problem.X0.Length;
        _specs = rule.Signature.Names.ToDictionary(name => name, name => new TensorSpec(name, [_dim]));
        if (rule.Signature.HasInit || rule.Signature.IsGossip)
            Phases = rule.CallInSetup(process => ReadDeclarations(process, rule.Signature, settings));
    }

    /// <summary>The number of gossip phases per round.</summary>
    public int Phases { get; } = 1;

    public TensorSpec this[string name] => _specs[name];

    public bool HasModelShape(string name) => _specs[name].Shape is [var length] && length == _dim;

    public long CountBytes(string[] names) => sizeof(float) * names.Sum(name => _specs[name].Length);

    public TensorSpec[] GetSpecs(IEnumerable<string> names) => [.. names.Select(name => _specs[name])];

    public TensorArgument[] CreateArguments(string[] names, Vector[] values) =>
        [.. names.Zip(values, (name, value) => new TensorArgument(_specs[name], value))];

    /// <summary>Returns new vectors with the initial values. Those of the model's length are on the device of x0.</summary>
    public Vector[] CreateInitial(IEnumerable<string> names, Vector x0) => [.. names.Select(name => CreateInitial(name, x0))];

    /// <summary>Returns names and shapes, by which a checkpoint is matched with the algorithm.</summary>
    public string DescribeState(string[] names) => string.Join(", ", names
        .Select(name => HasModelShape(name) ? name : $"{name} of shape ({string.Join(", ", _specs[name].Shape)})")
        .DefaultIfEmpty("nothing"));

    /// <summary>Checks the tensors of a message, which may come from another machine.</summary>
    /// <exception cref="CodecException">They do not have the declared lengths.</exception>
    public void CheckLengths(string[] names, Vector[] received)
    {
        if (received.Length != names.Length)
            throw new CodecException($"The message has {received.Length} tensors, but the algorithm sends {names.Length}.");
        foreach (var (name, tensor) in names.Zip(received))
        {
            if (tensor.Length != _specs[name].Length)
                throw new CodecException($"The tensor '{name}' has {tensor.Length} elements, but must have {_specs[name].Length}.");
        }
    }

    private Vector CreateInitial(string name, Vector x0)
    {
        if (!_initial.TryGetValue(name, out var values))
            return x0.ZerosLike();
        return values.Length == _dim ? x0.Like(values) : Vector.Of(values);
    }

    // Returns the number of phases.
    private int ReadDeclarations(PythonProcess process, AlgorithmSignature signature, RuntimeSettings settings)
    {
        using var scope = new VectorScope();
        var x0 = settings.Problem.X0;
        var seed = PythonComponent.DrawSeed(new(settings.Seed), Purpose.Python);
        int? clients = signature.InitTakesClients ? settings.Problem.Clients : null;
        var call = new MethodCall(WorkerCall.DeclareTensors, [new(_specs[signature.Names[0]], x0)], [], [])
        {
            Details = new { names = signature.Names, has_init = signature.HasInit, clients, seed },
        };
        var answer = call.Run(process, x0).Answer;
        var shapes = answer.GetProperty("shapes").EnumerateObject();
        TensorSpec[] specs = [.. shapes.Select(shape => new TensorSpec(shape.Name, shape.Value.Deserialize<int[]>()!))];
        foreach (var (spec, value) in specs.Zip(new MethodCall(WorkerCall.WriteInitialTensors, [], [], specs).Run(process, x0).Results))
        {
            _specs[spec.Name] = spec;
            _initial[spec.Name] = value.ToArray();
        }

        return answer.GetProperty("phases").GetInt32();
    }
}
