namespace Starling.Server.Tests;

/// <summary>The server's steps of synchronous rounds, for tests that send the requests themselves.</summary>
internal sealed class ManualRounds(RunSetup setup, string id, ReplyFiles files)
{
    private readonly FederatedServer _server = FederatedServer.Create(setup);
    private readonly Dictionary<int, int> _stateRounds = [];
    private int _round = 1;

    public RunSetup Setup => setup;

    public Participant[] Participants() =>
        Array.ConvertAll(setup.Participation.Participants(_round), client => new Participant(client, _stateRounds.GetValueOrDefault(client)));

    public BroadcastMessage Open(Participant[] participants) =>
        BroadcastMessage.From(_server.Open(_round, Array.ConvertAll(participants, who => who.Client)));

    public BlockRequest[] Orders(Participant[] participants) => BlockRequest.Split(setup, new(id, _round, 1), participants, []);

    /// <returns>The round's state hash.</returns>
    public string Close(BlockResult[] blocks)
    {
        RoundReply[] replies = [.. blocks.SelectMany(block => block.Results).Select(result => result.ToReply()).OrderBy(reply => reply.Client)];
        Array.ForEach(replies, reply => _stateRounds[reply.Client] = _round);
        return _server.Close(_round++, replies, BlockSums.Total(setup, blocks, files)).StateHash;
    }
}
