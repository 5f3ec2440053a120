using Starling.Training.Natives;
using Starling.Training.Networks;

namespace Starling.Experiments.Setup.Checks;

/// <summary>Rejects the <see cref="LandscapeMetrics"/> where they are not defined or cannot be computed.</summary>
internal static class LandscapeCheck
{
    private const int TrialSamples = 8;
    private const string Remedy = "remove this metric";

    /// <exception cref="InputException">A requested metric is not available.</exception>
    public static void Check(RunSetup setup)
    {
        string[] faults =
        [
            .. from name in setup.Experiment.ListLandscapeMetrics()
               let fault = FindFault(setup, name)
               where fault is not null
               select $"evaluation.metrics: {name} {fault}.",
        ];
        if (faults.Length > 0)
            throw new InputException(faults);
    }

    private static string? FindFault(RunSetup setup, string name)
    {
        if (FindObstacle(setup) is { } obstacle)
            return $"{obstacle}; {Remedy}";
        var model = setup.Architecture;
        if (name != LandscapeMetrics.Sharpness)
            return TryNetwork(setup, model.CreateNetwork, needsHessian: false);
        if (model.CreateHessianNetwork is not null && Libtorch.Fault is { } missing)
            return $"needs second derivatives from torch, but {missing.TrimEnd('.')}";
        return TryNetwork(setup, model.CreateHessianNetwork ?? model.CreateNetwork, needsHessian: true);
    }

    private static string? FindObstacle(RunSetup setup)
    {
        var model = setup.Experiment.Model;
        return setup switch
        {
            { ClientsWithData: 0 } => "covers only simulated clients, but all clients are external",
            { Architecture.Path: "external" } => "needs gradients, but the server does not have the model's code",
            { Architecture.HasOwnTraining: true } => $"needs gradients, but {model.Kind} trains with its own fit",
            { Experiment.Task.HasLoss: false } => $"describes train_loss, but {model.Kind} is evaluated without a loss",
            { HasPersonalPart: true } => "describes one shared model, but the clients have personal parameters or buffers",
            { Problem.Parts.HasAdapters: true } => "is not supported with LoRA adapters",
            { Architecture.Levels: not null } => "is not supported for a bilevel problem",
            _ when setup.Experiment.BuiltIn.Model == GameModel.Kind.Name =>
                "is not defined for a game, whose train_loss is the squared norm of its operator",
            _ when setup.Experiment.BuiltIn.Model == DenseModel.Mlp.Name && model.Options["targets"] is "l1" or "l2" =>
                "needs true gradients, which model.targets replaces with layer-wise errors",
            _ => null,
        };
    }

    // An operator without a second derivative would otherwise fail only after the last round.
    private static string? TryNetwork(RunSetup setup, Func<INetwork> create, bool needsHessian)
    {
        var network = create();
        using var nativeMemory = network as IDisposable;
        var samples = setup.Data.Partition.Samples(0).Span;
        var rows = samples[..Math.Min(samples.Length, Math.Min(TrialSamples, network.Capacity))];
        var result = new float[setup.Start.Length];
        try
        {
            if (!needsHessian)
                network.EvaluateGradient(setup.Start, setup.Data.Train, rows, result);
            else if (network is IHessianNetwork hessian)
                hessian.MultiplyHessian(setup.Start, new float[result.Length], setup.Data.Train, rows, result);
            else
                return DescribeMissingHessian(setup);
            return null;
        }
        catch (NotFiniteNumberException)
        {
            // The first round reports this as a divergence.
            return null;
        }
        catch (StarlingException failure)
        {
            return $"cannot be computed for {setup.Experiment.Model.Kind}; {Remedy}. The cause: {failure.Message.TrimEnd('.')}";
        }
    }

    private static string DescribeMissingHessian(RunSetup setup) => setup.Architecture.Graph is null
        ? $"needs second derivatives, which {setup.Experiment.Model.Kind} lacks; {Remedy}, or write the model in PyTorch"
        : "needs second derivatives, which the native kernels lack for a module's own loss; set model.cpu_backend: python";
}
