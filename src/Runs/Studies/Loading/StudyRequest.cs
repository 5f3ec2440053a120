namespace Starling.Runs.Studies.Loading;

/// <summary>A study as the command line, Python or a C# program describes it.</summary>
/// <param name="Paths">The experiment files, the baseline first.</param>
/// <param name="Sets">The assignments of <c>--set</c>, the same for all files.</param>
/// <param name="Tune">The values of <c>--tune</c>, each <c>KEY=A,B,…</c>.</param>
/// <param name="Vary">The values of <c>--vary</c>, in the same form.</param>
/// <param name="Seeds">The number of seeds.</param>
/// <param name="Measure">The metric; null selects the default.</param>
internal sealed record StudyRequest(string[] Paths, string[] Sets, string[] Tune, string[] Vary, int Seeds, Measure? Measure)
{
    private const int MaxSeeds = 1000;

    /// <summary>What the Python package adds, or null.</summary>
    public LauncherRequest? Launcher { get; init; }

    /// <summary>The value of <c>--tune-seeds</c>.</summary>
    public int TuningSeeds { get; init; } = 1;

    /// <summary>Reads a number of seeds.</summary>
    /// <param name="option">The option or parameter that has it, for the error.</param>
    /// <exception cref="InputException">It is no integer, or out of range.</exception>
    public static int ParseSeeds(string text, string option = "--seeds") =>
        int.TryParse(text, CultureInfo.InvariantCulture, out var seeds) && seeds is >= 1 and <= MaxSeeds
            ? seeds
            : throw new InputException($"{option}: expected an integer from 1 to {MaxSeeds}, got {text}.");
}
