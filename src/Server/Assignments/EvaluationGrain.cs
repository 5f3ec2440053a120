using Starling.Training.Evaluation;

namespace Starling.Server.Assignments;

[SiloPlacement]
[Reentrant]
internal sealed class EvaluationGrain(SiloResources silo) : Grain, IEvaluationGrain
{
    private readonly HashSet<(string Experiment, long Number)> _atWork = [];

    public async Task<EvaluationReply?> Evaluate(EvaluationRequest request)
    {
        _atWork.Add((request.Experiment, request.Number));
        try
        {
            await silo.Transfers.Open(request.Model);
            var begin = silo.Time.GetTimestamp();
            var experiment = await silo.LoadAsync(request.Experiment);
            var reply = await Task.Run(() => EvaluatePieces(experiment, request));
            request.Model.Buffer.Recycle();
            return reply is null ? null : reply with { Seconds = silo.Time.GetElapsedTime(begin).TotalSeconds };
        }
        finally
        {
            _atWork.Remove((request.Experiment, request.Number));
        }
    }

    public Task<bool> IsAt(string experiment, long number) => Task.FromResult(_atWork.Contains((experiment, number)));

    // It uses the training threads, so that experiments take turns and no further network is created.
    private async Task<EvaluationReply?> EvaluatePieces(LoadedExperiment experiment, EvaluationRequest request)
    {
        if (!EvaluationKey.ExistsFor(experiment) || EvaluationKey.From(experiment.Setup) != request.Key)
            return null;
        var begin = silo.Time.GetTimestamp();
        var setup = experiment.Setup;
        var data = request.IsOfTest ? setup.Data.Test! : setup.Data.Train;
        var x = request.Model.Buffer.VectorAt(0, setup.Problem.X0);
        var results = SampleResults.For(request.Rows.Length);
        var evaluator = new Evaluator([]) { UsesFloat32 = setup.HasFloat32Metrics };
        var trainers = silo.Trainers.For(setup, client: 0);
        int[] starts = [.. Enumerable.Sequence(0, request.Rows.Length - 1, request.PieceLength)];
        await trainers.Run(experiment, starts, _ => request.PieceLength, (start, objective) =>
        {
            experiment.Unloaded.ThrowIfCancellationRequested();
            var rows = request.Rows.AsSpan(start, Math.Min(request.PieceLength, request.Rows.Length - start));
            evaluator.EvaluatePiece(objective.Network, x, data, rows, results, start);
        });
        var threads = Math.Min(trainers.Threads, experiment.MaxThreads);
        return new(results.Losses, results.Correct, threads, silo.Time.GetElapsedTime(begin).TotalSeconds);
    }
}

/// <summary>Evaluates samples for the aggregators of other silos. The grain key is the silo's address.</summary>
[Alias("starling.IEvaluationGrain")]
internal interface IEvaluationGrain : IGrainWithStringKey
{
    /// <summary>Evaluates the rows, however long it takes. The caller asks <see cref="IsAt"/> meanwhile.</summary>
    /// <returns>Null if the silo has another <see cref="EvaluationKey"/>, so that its results could differ.</returns>
    [Alias("Evaluate")]
    [ResponseTimeout("20.00:00:00")]
    Task<EvaluationReply?> Evaluate(EvaluationRequest request);

    /// <summary>Whether the silo is working on a request.</summary>
    [Alias("IsAt")]
    Task<bool> IsAt(string experiment, long number);
}

/// <summary>What must be equal on two silos for their evaluations to be bit-identical.</summary>
/// <param name="Kernels">The kernel signature.</param>
/// <param name="Data">The SHA-256 of the training and test samples.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.EvaluationKey")]
internal sealed record EvaluationKey([property: Id(0)] string Kernels, [property: Id(1)] string Data)
{
    /// <summary>Whether this silo has loaded what was submitted, and the experiment's evaluations can be shared.</summary>
    public static bool ExistsFor(LoadedExperiment experiment) =>
        experiment.MatchesSubmission && SharableEvaluation.IsPossibleFor(experiment.Setup);

    /// <summary>Returns the key of this silo. The first call may hash all samples.</summary>
    public static EvaluationKey From(RunSetup setup) => new(setup.Kernels.ToString(), setup.Data.Sha256);
}

/// <summary>A part of a <see cref="SharableEvaluation"/>.</summary>
/// <param name="Number">Identifies the request within its experiment.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.EvaluationRequest")]
internal sealed record EvaluationRequest(
    [property: Id(0)] string Experiment,
    [property: Id(1)] long Number,
    [property: Id(2)] EvaluationKey Key,
    [property: Id(3)] Payload Model,
    [property: Id(4)] bool IsOfTest,
    [property: Id(5)] int[] Rows,
    [property: Id(6)] int PieceLength);

/// <summary>The results of each row of a request.</summary>
/// <param name="Threads">The number of pieces that the silo evaluates at a time.</param>
/// <param name="WorkSeconds">The time of the evaluation.</param>
/// <param name="Seconds">The same, with the time to load the experiment and to hash its samples.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.EvaluationReply")]
internal sealed record EvaluationReply(
    [property: Id(0)] double[] Losses,
    [property: Id(1)] bool[] Correct,
    [property: Id(2)] int Threads,
    [property: Id(3)] double WorkSeconds,
    [property: Id(4)] double Seconds = 0);
