using System.Diagnostics;
using static TorchSharp.torch;

namespace Starling.Bench;

/// <summary>FedAvg rounds of the module in examples/torchsharp, alternating with a plain TorchSharp loop.</summary>
internal static class TorchModuleBenchmark
{
    /// <summary>The benchmark's name.</summary>
    public const string Name = "torch-module";

    private const int Clients = 8, Steps = 10, BatchSize = 32, Rounds = 4;
    private const double Rate = 0.05;

    /// <summary>Times the three programs with and without dropout, and describes the result.</summary>
    public static Task<string> RunAsync(int runs, CancellationToken cancellation)
    {
        string[] headings = ["dropout", "Starling", "TorchSharp loop", "time ratio, Starling ÷ loop", "lowest to highest", "speed-up with two threads"];
        return Task.Run(
            () => $"""
                ## TorchSharp modules

                The table shows the time of a FedAvg round of the [example's CNN](../examples/torchsharp/Net.cs) on MNIST, on one thread and without
                evaluation. Each of {Clients} clients takes {Steps} steps with batch size {BatchSize}. The baseline is a plain TorchSharp loop with the same module and
                preloaded images. The programs run alternately, and each run gives the median of {Rounds - 1} rounds after the first.

                {Cells.Table(headings, [MeasureRow(0.3, runs, cancellation), MeasureRow(0, runs, cancellation)])}
                """,
            cancellation);
    }

    private static string[] MeasureRow(double dropout, int runs, CancellationToken cancellation)
    {
        using var folder = new TempFolder();
        var kind = TorchModule.CreateKind("net", (_, task) => new Net(task.Input.Image!.Value, task.Outputs, dropout));
        var text = $$"""
            rounds: {{Rounds}}
            device: cpu
            data: { source: mnist, clients: {{Clients}}, train_samples: 8000, loss_samples: 256 }
            model: { kind: net }
            local: { steps: {{Steps}}, batch_size: {{BatchSize}}, learning_rate: {{Rate}} }
            algorithm: { name: fedavg }
            evaluation: { every: {{Rounds}} }
            """;
        var experiment = Runner.Parse(text, [$"output.directory={folder.Path}"], Catalogue.BuiltIn with { Models = [kind] });
        var data = ExperimentSetup.Load(experiment).Data.Train;
        List<double[]> pairs = [];
        List<double> gains = [];
        for (var run = 0; run < runs; run++)
        {
            var loop = TimeLoop(data, dropout);
            var single = TimeStarling(experiment with { Parallelism = 1 }, cancellation);
            pairs.Add([single, loop]);
            gains.Add(single / TimeStarling(experiment with { Parallelism = 2 }, cancellation));
        }

        return [$"{dropout}", .. new StepTimes([.. pairs]).Columns, Cells.Ratio(Score.Median(gains))];
    }

    private static double TimeStarling(Experiment experiment, CancellationToken cancellation) =>
        Score.Median(experiment.Run(cancellation: cancellation).Rounds.Skip(1).Select(round => round.WallSeconds));

    private static double TimeLoop(Dataset data, double dropout)
    {
        using var scope = NewDisposeScope();
        using var module = new Net(data.Image!.Value, data.Classes, dropout);
        var pixels = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], pixels);
        var images = tensor(pixels).view(-1, 1, 28, 28).chunk(Clients);
        var labels = tensor(data.Labels.ToArray()).to_type(int64).chunk(Clients);
        var global = module.state_dict().ToDictionary(entry => entry.Key, entry => entry.Value.detach().clone());
        List<double> seconds = [];
        for (var round = 0; round < Rounds; round++)
        {
            var start = Stopwatch.GetTimestamp();
            var mean = global.ToDictionary(entry => entry.Key, entry => zeros_like(entry.Value, float32));
            for (var client = 0; client < Clients; client++)
            {
                module.load_state_dict(global);
                TrainClient(module, images[client], labels[client]);
                foreach (var (name, value) in module.state_dict())
                    mean[name].add_(value.detach(), 1.0 / Clients);
            }

            global = mean;
            seconds.Add(Stopwatch.GetElapsedTime(start).TotalSeconds);
        }

        return Score.Median(seconds.Skip(1));
    }

    private static void TrainClient(Net module, Tensor images, Tensor labels)
    {
        using var sgd = optim.SGD(module.parameters(), Rate);
        foreach (var batch in randperm(labels.shape[0]).split(BatchSize).Take(Steps))
        {
            using var scope = NewDisposeScope();
            sgd.zero_grad();
            nn.functional.cross_entropy(module.call(images.index_select(0, batch)), labels.index_select(0, batch)).backward();
            sgd.step();
        }
    }
}
