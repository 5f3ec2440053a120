using Starling.Algorithms.Vectors;

namespace Starling.Experiments.Setup.Checks;

/// <summary>The check of a Python model that needs the whole set-up.</summary>
internal static class TaskChecks
{
    /// <summary>Checks that a Python model that is created again and given the final tensors computes the same outputs.</summary>
    /// <exception cref="StarlingException">It does not.</exception>
    public static void CheckSavedModel(RunSetup setup, Vector model)
    {
        var data = setup.Data.Test ?? setup.Data.Train;
        if (data.Count > 0 && setup.Architecture is { Levels: null, CheckSaved: { } check })
            check(model, data);
    }
}
