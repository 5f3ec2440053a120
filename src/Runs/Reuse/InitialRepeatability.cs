using System.Collections.Concurrent;
using System.Runtime.CompilerServices;

namespace Starling.Runs.Reuse;

/// <summary>Tells new weights from unseeded ones, by creating a model again in a new worker. Thread-safe.</summary>
internal static class InitialRepeatability
{
    // A new worker takes seconds, so each model of a plug-in is created again only once.
    private static readonly ConditionalWeakTable<object, ConcurrentDictionary<string, Lazy<bool>>> _answers = [];

    /// <summary>Whether an experiment gets the same initial parameters each time that it is loaded.</summary>
    public static bool IsRepeatable(RunSetup setup, Func<Experiment, RunSetup> load)
    {
        if (setup.File.Program is not { } program)
            return true;
        var model = Configuration.GroupOf(Configuration.ReadKeys(setup.File.Text).Where(key => Configuration.IsIn(key.Key, "model")));
        var answers = _answers.GetOrCreateValue((object?)program.Workers ?? program);
        return answers.GetOrAdd(model, _ => new(() => CreateAgain(setup, program, load))).Value;
    }

    private static bool CreateAgain(RunSetup setup, ProgramSource program, Func<Experiment, RunSetup> load)
    {
        using var workers = program.Workers?.CreateSeparate();
        try
        {
            var requested = setup.Requested!;
            var catalogue = workers?.OpenCatalogue(CancellationToken.None) ?? requested.Catalogue;
            var again = load(requested with { Catalogue = catalogue, Recent = null });
            return RunInputs.HashParameters(again.Start) == RunInputs.HashParameters(setup.Start);
        }
        catch (StarlingException)
        {
            // A second model may not fit in memory. Training again is the safe choice.
            return true;
        }
    }
}
