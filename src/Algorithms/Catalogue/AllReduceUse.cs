namespace Starling.Algorithms.Catalogue;

/// <summary>How a data-parallel algorithm that may compress its messages uses <c>network.all_reduce</c>.</summary>
/// <param name="CountDenseRounds">Returns the number of first rounds whose messages are dense, and are summed in transit.</param>
/// <param name="CreateSteps">Creates the steps of later rounds. If it is null, compressed messages use an all-gather.</param>
internal sealed record AllReduceUse(
    Func<OptionValues, int> CountDenseRounds, Func<OptionValues, Problem, IReadOnlyList<ExchangeStep>>? CreateSteps = null);
