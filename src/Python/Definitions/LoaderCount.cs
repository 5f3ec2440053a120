using System.Globalization;

namespace Starling.Python.Definitions;

/// <summary>How many processes read samples ahead for each worker of a task. Results do not depend on it.</summary>
/// <param name="Count">The number of loaders, which may be 0.</param>
/// <param name="IsForced">Whether they start even if samples are cheap to read.</param>
internal sealed record LoaderCount(int Count, bool IsForced)
{
    private const string Variable = "STARLING_LOADERS";
    private const int MostForced = 32;

    // A step on one core is slow enough for two loaders to keep up with it.
    private const int MostOnCpu = 2;
    private const int MostOnGpu = 8;

    /// <summary>Returns the number that <c>STARLING_LOADERS</c> gives, or else shares out the cores that the workers leave idle.</summary>
    /// <param name="workers">The number of workers that compute at once, at least 1.</param>
    /// <param name="isOnGpu">Whether they use GPUs.</param>
    /// <exception cref="InputException">The variable has an invalid value.</exception>
    public static LoaderCount Choose(int workers, bool isOnGpu)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not { Length: > 0 } text)
        {
            var idleCores = Environment.ProcessorCount - workers;
            return new(Math.Clamp(idleCores / workers, 0, isOnGpu ? MostOnGpu : MostOnCpu), IsForced: false);
        }

        if (!int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count > MostForced)
            throw new InputException($"{Variable}: '{text}' is not allowed; use an integer from 0 to {MostForced}, or unset it.");
        return new(count, IsForced: true);
    }
}
