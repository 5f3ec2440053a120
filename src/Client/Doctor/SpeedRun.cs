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

    public RunSetup Load(Workspace workspace, string device, string parallelism = "auto")
    {
        var text = $$"""
            rounds: 2
            parallelism: {{parallelism}}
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
        return Workspace.Load(workspace.Parse(text, device));
    }

    public Rates ComputeRates(TrainedModel trained) =>
        new(Clients * Steps / trained.Last.WallSeconds, (Samples + Workspace.TestImageCount) / trained.Last.EvaluationSeconds);

    public override string ToString() => $"{Clients} x {Steps} steps of {BatchSize} images";
}
