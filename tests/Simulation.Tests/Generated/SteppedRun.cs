using System.Reflection;

namespace Starling.Simulation.Tests.Generated;

/// <summary>A run in memory, without evaluation, whose states can be read between rounds.</summary>
internal sealed class SteppedRun(RunSetup setup)
{
    private const BindingFlags Hidden = BindingFlags.Instance | BindingFlags.NonPublic;

    private readonly RoundEngine _engine = RoundEngine.InProcess(setup, new Workers(1, setup.Architecture, setup.Data.Train));

    public int Rounds { get; private set; }

    public double[] Model => Widen(_engine.Models.Model);

    public double[][] NodeModels => [.. Enumerable.Range(0, setup.Clients).Select(node => Widen(setup.Gossip.Model(ReadState(node))))];

    public static double Distance(double[] a, double[] b) => Math.Sqrt(a.Zip(b, (x, y) => (x - y) * (x - y)).Sum());

    public static double Norm(double[] a) => Math.Sqrt(a.Sum(x => x * x));

    public void Advance(int rounds)
    {
        for (var i = 0; i < rounds; i++)
            _engine.Run(++Rounds, CancellationToken.None);
    }

    /// <summary>Returns each vector of the server state, and the mean over all clients or nodes of each vector of their states.</summary>
    public Dictionary<string, double[]> ReadStates()
    {
        Dictionary<string, double[]> sums = [];
        if (typeof(RoundEngine).GetProperty("Server", Hidden)!.GetValue(_engine) is FederatedServer server)
            AddVectors(sums, "server", setup.Federated.Server.Decode(server.Encode()), weight: 1);
        for (var client = 0; client < setup.Clients; client++)
            AddVectors(sums, "mean", ReadState(client), 1.0 / setup.Clients);
        return sums;
    }

    private object ReadState(int client)
    {
        var executor = (IExecutor)typeof(RoundEngine).GetField("_executor", Hidden)!.GetValue(_engine)!;
        return executor.StateOf(client) ?? setup.Runtime.InitRow(client);
    }

    private static double[] Widen(Vector vector) => Array.ConvertAll(vector.ToArray(), value => (double)value);

    // Names do not contain the enclosing records, because features wrap an algorithm's states in records of their own.
    private static void AddVectors(Dictionary<string, double[]> sums, string owner, object state, double weight)
    {
        foreach (var property in state.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public))
        {
            var value = property.GetValue(state);
            if (value is Vector vector)
            {
                var name = $"{owner} {state.GetType().Name}.{property.Name}";
                var sum = sums.GetValueOrDefault(name) ?? new double[vector.Length];
                sums[name] = [.. sum.Zip(Widen(vector), (before, added) => before + (weight * added))];
            }
            else if (value?.GetType().GetProperty("EqualityContract", Hidden) is not null)
            {
                AddVectors(sums, owner, value, weight);
            }
        }
    }
}
