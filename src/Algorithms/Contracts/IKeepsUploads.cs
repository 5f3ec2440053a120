namespace Starling.Algorithms.Contracts;

/// <summary>An algorithm whose server keeps the uploads of a round apart until it is over, so that memory must be there for all.</summary>
internal interface IKeepsUploads
{
    /// <summary>Vectors of shape (d) in an upload.</summary>
    int VectorsOfUpload { get; }
}
