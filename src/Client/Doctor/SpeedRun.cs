namespace Starling.Client.Doctor;

/// <summary>Steps and evaluated samples per second.</summary>
internal sealed record Rates(double Steps, double Samples);

/// <summary>Two rounds of FedAvg on random images, of which the first warms up and the second is timed.</summary>
/// <param name="Model">The type of a built-in model.</param>
/// <param name="Steps">The local steps of each client.</param>
/// <param name="Samples">The training samples of all clients, which each round evaluates.</param>
internal sealed record SpeedRun(string Model, int Clients, int Steps, int BatchSize, int Samples)
{
    public const string Images = "speed.npz";

    public RunSetup Load(Workspace workspace, string device, Catalogue? catalogue = null)
    {
        var text = $$"""
            rounds: 2
            data:
              source: npz
              path: {{Images}}
              clients: {{Clients}}
              train_samples: {{Samples}}
              partition: { kind: iid }
              augment: { flip: true, crop: 4 }
            model: { kind: {{Model}} }
            participation: { kind: full }
            local: { steps: {{Steps}}, batch_size: {{BatchSize}}, learning_rate: 0.001 }
            algorithm: { name: fedavg }
            evaluation: { every: 1 }
            """;
        return Workspace.Load(workspace.Parse(text, device, catalogue));
    }

    /// <summary>Trains loaded runs at the same time, and returns the rates of all together.</summary>
    public Rates Measure(Workspace workspace, params RunSetup[] setups)
    {
        using var warm = new Barrier(setups.Length);
        var runs = Array.ConvertAll(setups, setup => Task.Factory.StartNew(
            () => Train(workspace, setup, warm), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default));
        var rounds = Task.WhenAll(runs).GetAwaiter().GetResult();
        var steps = setups.Length * Clients * Steps;
        var samples = setups.Length * (Samples + Workspace.TestImageCount);
        return new(steps / rounds.Max(round => round.WallSeconds), samples / rounds.Max(round => round.EvaluationSeconds));
    }

    public override string ToString() => $"{Clients} x {Steps} steps of {BatchSize} images";

    private static RoundRecord Train(Workspace workspace, RunSetup setup, Barrier warm)
    {
        try
        {
            return workspace.Train(setup, afterFirstRound: () => warm.SignalAndWait(workspace.Cancellation)).Last;
        }
        finally
        {
            // Otherwise the others would wait for a run that has failed.
            warm.RemoveParticipant();
        }
    }
}
