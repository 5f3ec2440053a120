namespace Starling.Algorithms.Contracts;

/// <summary>A federated algorithm whose messages may have other contents in each round, without a cycle.</summary>
internal interface IVariesMessages
{
    /// <summary>Maps a round to a text that is equal for rounds with equally long messages. Null if all rounds are alike.</summary>
    Func<int, string>? DescribeMessages { get; }
}
