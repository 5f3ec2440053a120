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
            new("`time`: 131,072 clients, all of them in each of 100 rounds, with the server's links and jitter", (_, token) => ClockAsync(token)),
            Trained("`run`: 10,000 clients that come and go, 100 in each of 100 rounds", "presence"),
            Trained("`run`: asynchronous FedAvg, 1,000 clients, 100 at work, 100,000 updates", "asynchronous"),
        ];
        var rows = (await Contest.RunAsync(contenders, runs, cancellation))
            .Select(IReadOnlyList<string> (score) => [score.Name, Cells.Seconds(score.TotalSeconds), Cells.Megabytes(score.PeakBytes)]);
        return $"""
            ## Simulated time

            The experiments of `bench/{Name}`, on all cores; those that train have the model and the samples of w3. The memory of an asynchronous
            run grows with its updates, each of which is a round with a record. With `sharing: max_min` each message that begins or ends costs
            time in proportion to those under way: fine for thousands of clients at a time, not for a hundred thousand.

            {Cells.Table(["", "seconds in all", "peak memory"], rows)}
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
