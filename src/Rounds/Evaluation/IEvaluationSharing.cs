using Starling.Algorithms.Catalogue;

namespace Starling.Rounds.Evaluation;

/// <summary>Lets other processes evaluate some of the samples of an evaluation.</summary>
internal interface IEvaluationSharing
{
    /// <summary>Fills the losses and correctness of all rows, bit-identical to an evaluation in this process.</summary>
    /// <param name="evaluateHere">Evaluates rows in this process, and writes their results from position 0.</param>
    void Evaluate(SharableEvaluation evaluation, SampleResults into, Action<ReadOnlyMemory<int>, SampleResults> evaluateHere);
}

/// <summary>An evaluation of training or test samples that needs only their losses and correctness.</summary>
/// <param name="Model">The parameters, shape (d), in host memory.</param>
/// <param name="IsOfTest">Whether the rows are those of the test set, and not of the training set.</param>
/// <param name="Rows">The indices of the samples.</param>
/// <param name="PieceLength">The network's capacity. A result may depend on its piece, so parts begin at multiples of this.</param>
internal sealed record SharableEvaluation(Vector Model, bool IsOfTest, ReadOnlyMemory<int> Rows, int PieceLength)
{
    /// <summary>Whether another process that has loaded the experiment can evaluate its samples.</summary>
    public static bool IsPossibleFor(RunSetup setup)
    {
        var experiment = setup.Experiment;
        var usesPython = setup.Architecture.Module is not null || experiment.Catalogue.Models.Named(experiment.Model.Kind).IsInPython;
        var hasPlainSamples = experiment.Task is null && setup.Data is { Train: { Task: null, IsText: false }, BeforeDrift: null };
        return !usesPython && hasPlainSamples
            && setup is { IsOnHost: true, HasExternalClients: false, HasPersonalPart: false, Architecture.Levels: null };
    }
}
