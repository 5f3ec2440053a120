namespace Starling.Algorithms.Errors;

/// <summary>An error whose message is meant for the user. It says what is wrong, where, and how to fix it.</summary>
public class StarlingException : Exception
{
    /// <summary>Creates the exception with a message.</summary>
    public StarlingException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception with a message and its cause.</summary>
    public StarlingException(string message, Exception inner)
        : base(message, inner)
    {
    }

    /// <summary>The type of the Python exception that caused it, or null. Unlike the message, it cannot quote a sample.</summary>
    internal string? PythonType { get; set; }
}

/// <summary>Encoded data does not have the expected format. None of it was used.</summary>
/// <param name="message">What was expected, what was found, and where.</param>
public sealed class CodecException(string message) : StarlingException(message);

/// <summary>The user's input is invalid: a file, a value, or an incompatible combination. Nothing has been written.</summary>
/// <param name="faults">One message per problem, each with its location and a remedy.</param>
public class InputException(params IReadOnlyList<string> faults) : StarlingException(string.Join(Environment.NewLine, faults))
{
    /// <summary>One message per problem.</summary>
    public IReadOnlyList<string> Faults { get; } = faults;

    /// <summary>Whether an experiment file has a name that the catalogue lacks, and that a plug-in might define.</summary>
    internal bool HasUnknownName { get; private init; }

    /// <summary>The parts of each of <see cref="Faults"/>. One that was thrown as text has neither a place nor a key.</summary>
    internal IReadOnlyList<InputFault> Details
    {
        get => field ?? [.. Faults.Select(text => new InputFault("", "", text))];
        private init;
    }

    internal static InputException From(IReadOnlyList<InputFault> details, bool hasUnknownName = false) =>
        new([.. details.Select(fault => fault.ToString())]) { Details = details, HasUnknownName = hasUnknownName };
}

/// <summary>A loss or parameter became infinite or NaN.</summary>
public sealed class DivergedException : StarlingException
{
    internal const string GeneralRemedy = "A smaller local.learning_rate or local.clip_norm usually helps.";

    /// <summary>Creates the exception with a message that says where training has diverged.</summary>
    /// <param name="what">The value that is not finite, for example "loss".</param>
    /// <param name="client">Client or node, or null for the server.</param>
    /// <param name="round">Round, 1-based.</param>
    /// <param name="step">Local step, 1-based, or null outside a local solver.</param>
    /// <param name="remedy">A sentence of advice, or null to show the general advice.</param>
    public DivergedException(string what, int? client, int round, int? step, string? remedy = null)
        : this(round, client, step, Describe(what, client, round, step, remedy))
    {
    }

    /// <summary>Creates the exception for a divergence that a server has reported.</summary>
    internal DivergedException(int round, int? client, int? step, string message)
        : base(message)
    {
        Round = round;
        Client = client;
        Step = step;
    }

    /// <summary>Client or node, or null for the server.</summary>
    public int? Client { get; }

    /// <summary>Round, 1-based.</summary>
    public int Round { get; }

    /// <summary>Local step, 1-based, or null outside a local solver.</summary>
    public int? Step { get; }

    private static string Describe(string what, int? client, int round, int? step, string? remedy)
    {
        var where = client is { } c ? $"client {c}, " : "the server, ";
        var at = step is { } s ? $", step {s}" : "";
        return $"Diverged: the {what} of {where}round {round}{at} is not finite. "
            + (remedy ?? GeneralRemedy);
    }
}
