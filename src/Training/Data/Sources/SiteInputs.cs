namespace Starling.Training.Data.Sources;

/// <summary>What an external client must know, beyond the shape of a sample, to read its file as the server reads its own.</summary>
/// <param name="Columns">The feature columns in the order of the model's inputs, or none if they have no names.</param>
/// <param name="ClassNames">The label of each class, or none if labels are class indices.</param>
/// <param name="LabelColumn">The name of the server's label column, or empty.</param>
/// <param name="DoubleColumns">The features, 0-based, that stay in float64 until they are normalised.</param>
internal sealed record SiteInputs(
    IReadOnlyList<string> Columns, IReadOnlyList<string> ClassNames, string LabelColumn, IReadOnlyList<int> DoubleColumns);
