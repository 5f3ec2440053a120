using Starling.Algorithms.Gossip;

namespace Starling.Algorithms.Tests.Runtime;

public sealed class SharedInboxTests
{
    private const int Nodes = 4;

    // Node i sends (i) and (10 i), whose means are 1.5 and 15.
    [Theory]
    [InlineData("loop", 2, 16.5f)]
    [InlineData("computed", 0, 3)]
    [InlineData("scope", 0, 3)]
    public void AllNodes_GetWhatTheyWouldMixAlone_AndEachAverageIsComputedOnce(string how, int sums, float expected)
    {
        var problem = new Problem(Vector.Zeros(1), new ParameterLayout().Add("0.weight", 1, 1), Nodes, Survey.None);
        var runtime = GossipRuntime.Of(new TwoVectors(how), Hosts.Dense(Hosts.Steps(1, 0.1)) with { Problem = problem });
        var f = Quadratic.Diagonal([1], [0]);
        var sent = Enumerable.Range(0, Nodes).Select(node => runtime.Send(null, f, new(1, 0, node, default))).ToArray();
        Inbound<WireBuffer>[] messages = [.. sent.Select((reply, node) => new Inbound<WireBuffer>(node, 1f / Nodes, reply.Message))];

        using var shared = runtime.ShareInbox(messages)!;

        for (var node = 0; node < Nodes; node++)
        {
            foreach (var inbox in new IReadOnlyList<Inbound<WireBuffer>>[] { shared, messages })
                Assert.Equal([expected], runtime.Model(runtime.Mix(sent[node].Row, inbox, f, new(1, 0, node, default)).Row).ToArray());
        }

        Assert.Equal(sums, shared.SharedSums);
    }

    public sealed record Node(Vector X);

    public sealed record Message(Vector First, Vector Second);

    private sealed class TwoVectors(string how) : IGossipAlgorithm<Node, Message>
    {
        public Node Init(Problem problem, int node) => new(Vector.Of([node]));

        public (Node State, Message Message) Send(Node node, IObjective f, LocalContext ctx) => (node, new(node.X, 10 * node.X));

        public Node Mix(Node node, IReadOnlyList<Inbound<Message>> inbox, IObjective f, LocalContext ctx)
        {
            if (how == "computed")
                return new(Mixing.Average(inbox, message => 2 * message.First));
            if (how == "scope")
                return new(ReadInScope(inbox).Clone());

            // The compiler creates one closure for the whole loop.
            var sum = node.X.ZerosLike();
            for (var k = 0; k < 2; k++)
                sum.Add(1, Mixing.Average(inbox, message => k == 0 ? message.First : message.Second));
            return new(sum);
        }

        public Vector Model(Node node) => node.X;

        private static Vector ReadInScope(IReadOnlyList<Inbound<Message>> inbox)
        {
            using var scope = new VectorScope();
            return inbox[^1].Message.First;
        }
    }
}
