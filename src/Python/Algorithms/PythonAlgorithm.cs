namespace Starling.Python.Algorithms;

/// <summary>A <c>starling.Algorithm</c>: one call for each participant, and one for each round.</summary>
internal sealed class PythonAlgorithm<TState, TDown, TUp, TSum>(
    PythonRule rule, DeclaredTensors tensors, Weighting weighting, RecordForm<TState> states, RecordForm<TDown> down, RecordForm<TUp> up,
    SumForm<TSum> sums) : IFederatedAlgorithm<TState, TState, TDown, TUp, TSum>, IKeepsUploads, IRuntimeFactory
    where TState : class
    where TDown : class
    where TUp : class
    where TSum : class
{
    private readonly AlgorithmSignature _names = rule.Signature;
    private readonly string[] _averaged = [.. rule.Signature.Up.Except(rule.Signature.Each)];

    public int VectorsOfUpload => (int)(_names.Each.Sum(name => tensors[name].Length) / tensors[_names.Kept[0]].Length);

    string? IFederatedAlgorithm<TState, TState, TDown, TUp, TSum>.StateNames =>
        $"{tensors.DescribeState(_names.Kept)} on the server and {tensors.DescribeState(_names.Own)} with clients";

    public AlgorithmRuntime CreateRuntime(RuntimeSettings settings) => FederatedRuntime.Of(this, settings);

    public TState Init(Problem problem) => states.Create(null, [problem.X0, .. tensors.CreateInitial(_names.Kept.Skip(1), problem.X0)]);

    public TState InitClient(Problem problem, int client) => states.Create(null, tensors.CreateInitial(_names.Own, problem.X0));

    public TDown Broadcast(TState server, RoundContext ctx)
    {
        var sent = SelectByName(_names.Down, _names.Kept, states.ListTensors(server));
        return _names.SendsModel ? down.Create(ctx.Pack(sent[0]), sent[1..]) : down.Create(null, sent);
    }

    public (TState State, TUp Message) Local(TState state, TDown message, IObjective f, LocalContext ctx)
    {
        var received = down.ListTensors(message);
        tensors.CheckLengths(_names.Down, received);
        if (LengthProbe.IsActive)
            return (state, CreateUpload([.. _names.Up.Select(name => CreateStandIn(name, ctx.Problem.X0))], packed: null, ctx));

        var requests = new LocalRequests(f, ctx, rule, tensors.HasModelShape(_names.Up[0]) ? ctx.Pack : null);
        var own = tensors.CreateArguments(_names.Own, states.ListTensors(state));
        var wanted = tensors.GetSpecs(_names.Up.Concat(_names.Own));
        ctx.Steps = requests.StepCount;
        var results = rule.Call(new(WorkerCall.RunClient, tensors.CreateArguments(_names.Down, received), own, wanted)
        {
            Details = requests.DescribeObjective(),
            Requests = requests,
        });
        return (states.Create(null, results[_names.Up.Length..]), CreateUpload(results[.._names.Up.Length], requests.Packed, ctx));
    }

    public TSum Contribute(Upload<TUp> upload, RoundContext ctx)
    {
        var received = up.ListTensors(upload.Message);
        tensors.CheckLengths(_names.Up, received);
        var parts = Array.ConvertAll(SelectByName(_averaged, _names.Up, received), tensor => weighting.Part(upload, tensor));
        var rows = _names.Each is [] ? null : new GatheredTensors([upload.Client], new(SelectByName(_names.Each, _names.Up, received)));
        return sums.Create(new(new([.. parts.Select(part => part.Delta)]), parts is [] ? 1 : parts[0].Weight, rows));
    }

    public TState Finish(TState server, TSum sum, RoundContext ctx)
    {
        // `plan` still reports the errors of a server that takes nothing but means of shape (d).
        if (LengthProbe.IsActive && !_names.IsBasic)
            return server;
        var total = sums.Open(sum);
        var senders = total.Rows?.Clients ?? ctx.Who;
        var details = new
        {
            seed = PythonComponent.DrawSeed(ctx.Key, Purpose.Python),
            round = ctx.Round,
            participants = ctx.Participants,
            clients = ctx.Clients,
            rate = ctx.LearningRate,
            steps = ctx.Local.Steps,
            senders,
            samples = senders.Select(ctx.CountSamples),
            has_module = HasWholeModule(ctx.Problem),
            are_frozen = ctx.Problem.Parts?.Layout.Buffers?.AreFrozenIn(ctx.Round) == true,
        };
        var state = tensors.CreateArguments(_names.Kept, states.ListTensors(server));
        var call = new MethodCall(WorkerCall.RunServer, state, [.. ListUpdates(total, ctx)], tensors.GetSpecs(_names.Kept))
        {
            Details = details,
            ServerBuffers = ReadBuffers(ctx),
        };
        return states.Create(null, rule.Call(call));
    }

    public Vector Model(TState server) => states.ListTensors(server)[0];

    Vector? IFederatedAlgorithm<TState, TState, TDown, TUp, TSum>.ComputePersonalModel(TState server, Func<TState> readClient)
    {
        if (_names.Personal is not [var ofServer, var ofClient])
            return null;
        var positional = tensors.CreateArguments(ofServer, SelectByName(ofServer, _names.Kept, states.ListTensors(server)));
        var keywords = tensors.CreateArguments(ofClient, SelectByName(ofClient, _names.Own, states.ListTensors(readClient())));
        return rule.Call(new(WorkerCall.RunPersonal, positional, keywords, [tensors[_names.Kept[0]]]))[0];
    }

    private static Vector[] SelectByName(string[] wanted, string[] names, Vector[] values) =>
        Array.ConvertAll(wanted, name => values[Array.IndexOf(names, name)]);

    private bool HasWholeModule(Problem problem) =>
        rule.Model is { } model && (problem.Parts is not { } parts || parts.Layout.Dim == problem.Layout.Dim + model.BufferDim);

    private float[] ReadBuffers(RoundContext ctx)
    {
        if (rule.Model is null || ctx.Problem.Parts is not { Layout.Buffers: { } buffers } parts)
            return [];
        var values = buffers.Read(parts.Start);
        if (ctx.Buffers is { } averaged)
            buffers.Averaged.Put(averaged, values);
        return values;
    }

    private Vector CreateStandIn(string name, Vector x0) =>
        tensors[name].Length == x0.Length ? x0.Clone() : Vector.Zeros((int)tensors[name].Length);

    private TUp CreateUpload(Vector[] updates, Packet? packed, LocalContext ctx) =>
        tensors.HasModelShape(_names.Up[0]) ? up.Create(packed ?? ctx.Pack(updates[0]), updates[1..]) : up.Create(null, updates);

    private IEnumerable<TensorArgument> ListUpdates(TensorSums total, RoundContext ctx)
    {
        foreach (var (name, sum) in _averaged.Zip(total.Tensors.Items))
            yield return new(tensors[name], sum / weighting.Divisor(new(sum, total.Weight), ctx));
        foreach (var (index, name) in _names.Each.Index())
        {
            var rows = total.Rows!.Tensors.Items.Chunk(_names.Each.Length).Select(ofClient => ofClient[index]);
            yield return TensorArgument.StackRows(tensors[name], [.. rows]);
        }
    }
}
