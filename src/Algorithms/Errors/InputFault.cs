namespace Starling.Algorithms.Errors;

/// <summary>One problem of an <see cref="InputException"/>.</summary>
/// <param name="Place">The file and line, or the option. Empty if it is not known separately.</param>
/// <param name="Key">The dotted key. Empty if the whole input is meant, or if it is not known separately.</param>
/// <param name="Problem">What is wrong, and the remedy.</param>
internal sealed record InputFault(string Place, string Key, string Problem)
{
    /// <summary>The override <c>key=value</c> that is the place, or null.</summary>
    public string? Override { get; init; }

    public InputFault MoveTo(string place) => this with { Place = place, Override = null };

    public InputFault AddContext(string context) => this with { Problem = $"{Problem} ({context})" };

    public override string ToString() => string.Join(": ", new[] { Place, Key, Problem }.Where(part => part != ""));
}
