namespace Starling.Bench;

/// <summary>What the virtual clock costs, alone and beside training.</summary>
internal static class TimeBenchmark
{
    /// <summary>The benchmark's name and its folder in <c>bench</c>.</summary>
    public const string Name = "time";

    /// <summary>Runs the experiments of the folder and describes the result.</summary>
    /// <exception cref="StarlingException">One of them failed.</exception>
    public static async Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        Contender[] contenders =
        [
            new("`time`: 131,072 clients, full participation, 100 rounds, with server links and jitter", (_, token) => ClockAsync(token)),
            Trained("`run`: 10,000 intermittently available clients, 100 per round, 100 rounds", "presence"),
            Trained("`run`: asynchronous FedAvg, 1,000 clients, 100 training concurrently, 100,000 updates", "asynchronous"),
        ];
        var rows = (await Contest.RunAsync(contenders, runs, cancellation))
            .Select(IReadOnlyList<string> (score) => [score.Name, Cells.Seconds(score.TotalSeconds), Cells.Megabytes(score.PeakBytes)]);
        return $"""
            ## Simulated time

            These experiments (`bench/{Name}`) run the virtual clock for large populations, on all cores. Those that train use the
            model and data of w3. The memory of an asynchronous run grows with the number of updates, because each update is recorded
            as a round. With `sharing: max_min`, starting or finishing a message takes time proportional to the number of messages in
            flight. This is practical for thousands of concurrent clients, but not for a hundred thousand.

            {Cells.Table(["", "total time", "peak memory"], rows)}
            """;
    }

    private static Contender Trained(string what, string name) =>
        new(what, (_, token) => Measurement.OfStarlingAsync(Checkout.Source($"{Name}/{name}.yaml"), Environment.ProcessorCount, [], token));

    private static async Task<Measurement> ClockAsync(CancellationToken cancellation)
    {
        var file = Checkout.Source($"{Name}/everybody.yaml");
        var ended = await Programs.RequireAsync([Checkout.Tool, "time", file], cancellation);
        return new(ended.Seconds / ExperimentFile.Load(file).Rounds, ended.Seconds, ended.PeakBytes, null);
    }
}
