using System.Text.Json;

namespace Starling.Python;

/// <summary>An algorithm class of the user's file with its options.</summary>
/// <param name="kind">Name of the class.</param>
/// <param name="options">Its options.</param>
/// <param name="dim">Number of parameters d.</param>
/// <param name="isEarlier">Whether workers behave as they did before <see cref="PythonProgram.WorkerVersion"/> was recorded.</param>
internal sealed class PythonRule(string kind, Dictionary<string, object?> options, int dim, bool isEarlier)
{
    /// <summary>What the process is told of it.</summary>
    public object[] Arguments { get; } = [kind, options, dim, isEarlier];

    /// <summary>Number of parameters d.</summary>
    public int Dim => dim;

    /// <summary>The experiment that uses it.</summary>
    public required PlugInRun Run { get; init; }

    /// <summary>Equal for equal algorithms.</summary>
    public string Text => field ??= JsonSerializer.Serialize(Arguments);

    /// <summary>
    /// The algorithm as one of the engine's. One vector alone is a message that the engine knows, so that its updates may be aggregated in
    /// other ways than by their mean.
    /// </summary>
    public AlgorithmRuntime RuntimeOf(PythonProgram program, PythonVectors vectors, Weighting weighting, RuntimeSettings settings)
    {
        var model = new MessageForm<ModelMessage>((_, x) => new(x), message => [message.X.Value]);
        var delta = new MessageForm<DeltaMessage>((_, x) => new(x), message => [message.Delta.Value]);
        return (vectors.Down.Count, vectors.Up.Count) switch
        {
            (1, 1) => Of(model, delta),
            (1, 2) => Of(model, Pair.Form),
            (1, _) => Of(model, Several.Form),
            (2, 1) => Of(Pair.Form, delta),
            (2, 2) => Of(Pair.Form, Pair.Form),
            (2, _) => Of(Pair.Form, Several.Form),
            (_, 1) => Of(Several.Form, delta),
            (_, 2) => Of(Several.Form, Pair.Form),
            _ => Of(Several.Form, Several.Form),
        };

        AlgorithmRuntime Of<TDown, TUp>(MessageForm<TDown> down, MessageForm<TUp> up)
            where TDown : class
            where TUp : class =>
            FederatedRuntime.Of(new PythonAlgorithm<TDown, TUp>(program, this, vectors, weighting, down, up), settings);
    }
}

/// <summary>Names of an algorithm's vectors, the first of each being the one that is compressed.</summary>
/// <param name="Down">What clients take of the server.</param>
/// <param name="Own">What a client keeps.</param>
/// <param name="Kept">What the server keeps, the model first.</param>
/// <param name="Up">What the server gets the means of.</param>
internal sealed record PythonVectors(
    IReadOnlyList<string> Down, IReadOnlyList<string> Own, IReadOnlyList<string> Kept, IReadOnlyList<string> Up)
{
    public static PythonVectors From(JsonElement lists)
    {
        string[][] names = [.. lists.EnumerateArray().Select(list => list.EnumerateArray().Select(name => name.GetString()!).ToArray())];
        return new(names[0], names[1], names[2], names[3]);
    }
}

/// <summary>How a message holds the vectors of an algorithm.</summary>
/// <param name="Make">Makes it of all but the first vector, and of the first one.</param>
/// <param name="Open">Its vectors, the first one first.</param>
internal sealed record MessageForm<T>(Func<Vector[], Packet, T> Make, Func<T, Vector[]> Open);

/// <summary>A message of two vectors: 8d bytes, or less where the first one is compressed.</summary>
internal sealed record Pair(Vector Other, Packet First)
{
    public static MessageForm<Pair> Form { get; } =
        new((others, first) => new(others[0], first), message => [message.First.Value, message.Other]);
}

/// <summary>A message of more vectors, with their number before them.</summary>
internal sealed record Several(Vector[] Others, Packet First)
{
    public static MessageForm<Several> Form { get; } =
        new((others, first) => new(others, first), message => [message.First.Value, .. message.Others]);
}
