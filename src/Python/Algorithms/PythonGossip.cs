using Starling.Algorithms.Gossip;

namespace Starling.Python.Algorithms;

/// <summary>A <c>starling.Gossip</c>: two calls for each node in each phase.</summary>
internal sealed class PythonGossip<TNode, TMessage>(
    PythonRule rule, DeclaredTensors tensors, ICompressor compressor, RecordForm<TNode> states, RecordForm<TMessage> messages)
    : IGossipAlgorithm<TNode, TMessage>, IRuntimeFactory
    where TNode : class
    where TMessage : class
{
    private readonly AlgorithmSignature _names = rule.Signature;

    public int Phases => tensors.Phases;

    string? IGossipAlgorithm<TNode, TMessage>.StateNames => $"{tensors.DescribeState(_names.Own)} on each node";

    long IGossipAlgorithm<TNode, TMessage>.DeclaredNodeBytes => tensors.CountBytes(_names.Own);

    private bool HasPacket => tensors.HasModelShape(_names.Up[0]);

    public AlgorithmRuntime CreateRuntime(RuntimeSettings settings) => GossipRuntime.Of(this, settings, compressor);

    public TNode Init(Problem problem, int node) =>
        states.Create(null, [problem.X0, .. tensors.CreateInitial(_names.Own.Skip(1), problem.X0)]);

    public (TNode State, TMessage Message) Send(TNode node, IObjective f, LocalContext ctx)
    {
        if (LengthProbe.IsActive)
            return (node, CreateMessage(tensors.CreateInitial(_names.Up, ctx.Problem.X0), packed: null, ctx));
        var requests = new LocalRequests(f, ctx, rule, HasPacket ? v => Compress(v, ctx) : null);
        var results = rule.Call(new(WorkerCall.RunSend, ListState(node), [], tensors.GetSpecs(_names.Up.Concat(_names.Own)))
        {
            Details = requests.DescribeObjective(),
            Requests = requests,
        });
        return (states.Create(null, results[_names.Up.Length..]), CreateMessage(results[.._names.Up.Length], requests.Packed, ctx));
    }

    public TNode Mix(TNode node, IReadOnlyList<Inbound<TMessage>> inbox, IObjective f, LocalContext ctx)
    {
        if (LengthProbe.IsActive)
            return node;
        Inbound<Vector[]>[] opened = [.. inbox.Select(inbound => OpenMessage(inbound, ctx))];
        TensorArgument[] received = [.. _names.Up.Select((name, index) => CombineMessages(opened, name, index))];
        var requests = new LocalRequests(f, ctx, rule, pack: null);
        var results = rule.Call(new(WorkerCall.RunMix, ListState(node), received, tensors.GetSpecs(_names.Own))
        {
            Details = requests.DescribeObjective(inbox.Select(inbound => inbound.From), inbox.Select(inbound => inbound.Weight)),
            Requests = requests,
        });
        if (!results[0].IsFinite())
            throw new DivergedException("model", ctx.Client, ctx.Round, null, rule.FindRemedy?.Invoke());
        return states.Create(null, results);
    }

    public Vector Model(TNode node) => states.ListTensors(node)[0];

    void IGossipAlgorithm<TNode, TMessage>.CheckMessage(TMessage message) =>
        tensors.CheckLengths(HasPacket ? _names.Up[1..] : _names.Up, messages.Open(message).Others);

    private TensorArgument[] ListState(TNode node) => tensors.CreateArguments(_names.Own, states.ListTensors(node));

    private Packet Compress(Vector v, LocalContext ctx) => ctx.CompressorState.Pack(compressor, v, ctx.Key);

    private TMessage CreateMessage(Vector[] sent, Packet? packed, LocalContext ctx) =>
        HasPacket ? messages.Create(packed ?? Compress(sent[0], ctx), sent[1..]) : messages.Create(null, sent);

    private Inbound<Vector[]> OpenMessage(Inbound<TMessage> inbound, LocalContext ctx)
    {
        var (first, received) = messages.Open(inbound.Message);
        if (first is not null)
            received = [compressor.Open(first, ctx.Problem.X0, ctx.Key.ForClient(inbound.From)), .. received];
        tensors.CheckLengths(_names.Up, received);
        return new(inbound.From, inbound.Weight, received);
    }

    private TensorArgument CombineMessages(Inbound<Vector[]>[] inbox, string name, int index) => _names.Each.Contains(name)
        ? TensorArgument.StackRows(tensors[name], Array.ConvertAll(inbox, inbound => inbound.Message[index]))
        : new(tensors[name], Mixing.Average(inbox, message => message[index]));
}
