namespace Starling.Algorithms.Contracts;

/// <summary>An algorithm whose server keeps several models, of which each client uses the one that fits its data.</summary>
internal interface IChoosesModel<TServer>
{
    /// <summary>Returns the model, shape (d), that a client with this objective uses.</summary>
    /// <exception cref="NotFiniteNumberException">A loss is infinite or NaN.</exception>
    ChosenModel ModelFor(TServer server, IObjective f);
}

/// <summary>One of the server's models, with its 0-based index.</summary>
internal sealed record ChosenModel(int Index, Vector Parameters);
