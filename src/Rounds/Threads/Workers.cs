namespace Starling.Rounds.Threads;

/// <summary>The threads of this process, each with a network of its own. One client per thread; torch and BLAS use one each.</summary>
/// <param name="count">Clients trained side by side, at least 1.</param>
/// <param name="architecture">The model.</param>
/// <param name="train">The training samples of all clients.</param>
internal sealed class Workers(int count, Architecture architecture, Dataset train)
{
    private readonly List<INetwork> _networks = [.. Enumerable.Range(0, count).Select(_ => architecture.CreateNetwork())];

    /// <summary>Stops evaluations and other work on these threads between two items.</summary>
    public CancellationToken Cancellation { get; init; }

    /// <summary>One network per thread.</summary>
    public IReadOnlyList<INetwork> Networks => _networks;

    /// <summary>The local problems of clients on the calling thread's network.</summary>
    internal ClientObjective Objective => On(_networks[0]);

    /// <summary>The local problems of clients on a network of their own, for a thread that works beside these.</summary>
    internal ClientObjective NewObjective() => On(architecture.CreateNetwork());

    /// <summary>Adds threads until there are so many. Call it only between two rounds.</summary>
    internal void GrowTo(int threads)
    {
        while (_networks.Count < threads)
            _networks.Add(architecture.CreateNetwork());
    }

    /// <summary>Runs one work item per client or node, in parallel.</summary>
    /// <param name="clients">The clients or nodes, in ascending order.</param>
    /// <param name="samples">Returns a client's number of samples. Clients with more samples start earlier.</param>
    /// <param name="work">Gets the client and the thread's objective. Called for every client, even if one fails.</param>
    /// <exception cref="Exception">The failure of the lowest client, so that it does not depend on the number of threads.</exception>
    internal void ForEach(int[] clients, Func<int, int> samples, Action<int, ClientObjective> work) =>
        Run(WorkBatches.Split(clients, samples, _networks.Count), work);

    /// <summary>Like <see cref="ForEach"/>, but starts the clients one by one in the given order.</summary>
    internal void ForEachInOrder(int[] clients, Action<int, ClientObjective> work) =>
        Run([.. clients.Select((_, index) => new ArraySegment<int>(clients, index, 1))], work);

    private void Run(List<ArraySegment<int>> portions, Action<int, ClientObjective> work)
    {
        var failures = new SortedDictionary<int, Exception>();
        var objectives = _networks.ConvertAll(On);
        ThreadTeam.Share(_networks.Count, portions.Count, (thread, portion) =>
        {
            foreach (var client in portions[portion])
            {
                Cancellation.ThrowIfCancellationRequested();
                try
                {
                    work(client, objectives[thread]);
                }
                catch (Exception failure)
                {
                    lock (failures)
                        failures[client] = failure;
                }
            }
        });

        if (failures.Count > 0)
            System.Runtime.ExceptionServices.ExceptionDispatchInfo.Throw(failures.First().Value);
    }

    private ClientObjective On(INetwork network) => new(architecture, network, train);
}
