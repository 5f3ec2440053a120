namespace Starling.Client.Doctor;

/// <summary>An experiment of three rounds whose result with the native kernels is known.</summary>
/// <param name="Name">Its name in the report.</param>
/// <param name="Text">The experiment file.</param>
/// <param name="Hash">What <see cref="TrainedModel.ComputeHash"/> gives for the native kernels, on every CPU.</param>
/// <param name="Tolerance">The largest distance of another backend from them, relative to the norm of the update.</param>
internal sealed record TrainingCase(string Name, string Text, string Hash, double Tolerance)
{
    private const double Smooth = 0.01;

    // Rounding can flip a sign or an activation, or select another entry.
    private const double Discontinuous = 0.05;

    private const string SmallModel =
        """
        rounds: 3
        data: { source: digits, clients: 4, train_samples: 256, partition: { kind: iid } }
        model: { kind: mlp, hidden: [32] }
        """;

    private const string LocalSteps = $$"""
        {{SmallModel}}
        local: { steps: 3, batch_size: 16, learning_rate: 0.1 }
        """;

    /// <summary>The six core algorithms on a small model.</summary>
    public static IReadOnlyList<TrainingCase> Algorithms { get; } =
    [
        new("FedAvg", $"{LocalSteps}\nalgorithm: {{ name: fedavg }}", "83b9b63e4977e236", Smooth),
        new(
            "FedAU",
            $"{LocalSteps}\nalgorithm: {{ name: fedau }}\nparticipation: {{ kind: uniform, count: 2 }}",
            "36f9188693ff6fe1",
            Smooth),
        new("FedSpeed", $"{LocalSteps}\nalgorithm: {{ name: fedspeed }}", "842ae5d8d5712775", Smooth),
        new("DFedSAM", $"{LocalSteps}\nalgorithm: {{ name: dfedsam }}\ntopology: {{ kind: ring }}", "b1d65b86ae8b98fb", Smooth),
        new(
            "1-bit Adam",
            $$"""
            {{SmallModel}}
            local: { steps: 1, batch_size: 32, learning_rate: 0.001 }
            algorithm: { name: onebit_adam, warmup_rounds: 1, epsilon: 0.1 }
            """,
            "d64cf2f5f854255c",
            Discontinuous),
        new(
            "EControl",
            $$"""
            {{SmallModel}}
            local: { steps: 1, batch_size: 32, learning_rate: 0.1 }
            algorithm: { name: econtrol }
            compression: { up: { kind: top_k, fraction: 0.1 } }
            """,
            "cd3f7bd6dd15a851",
            Discontinuous),
    ];

    /// <summary>FedAvg on a model with convolutions and BatchNorm.</summary>
    public static TrainingCase BatchNorm { get; } = new(
        "FedAvg with BatchNorm",
        """
        rounds: 3
        data: { source: digits, clients: 2, train_samples: 32, test_fraction: 0.005, partition: { kind: iid } }
        model: { kind: resnet18 }
        local: { steps: 1, batch_size: 16, learning_rate: 0.00001 }
        algorithm: { name: fedavg }
        evaluation: { every: 0 }
        """,
        "2a60c4f72a6839f8",
        Discontinuous);

    /// <summary>Checks that the native kernels give the known hash.</summary>
    public Finding CheckHash(TrainedModel native)
    {
        var hash = native.ComputeHash();
        return hash == Hash
            ? Finding.Ok($"three rounds on the native kernels give the known hash {Hash}")
            : Finding.Failed(
                $"the native kernels give the hash {hash} instead of {Hash}",
                "The .NET runtime, the CPU or the installation is faulty. Reinstall Starling, or try another computer.");
    }
}
