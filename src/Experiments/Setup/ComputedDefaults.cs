using Starling.Algorithms.Distributed;

namespace Starling.Experiments.Setup;

/// <summary>The defaults of a client's work that depend on other keys. Resolved files omit them, but external clients need them.</summary>
internal static class ComputedDefaults
{
    /// <summary>Returns the experiment with these keys set to the values that it uses.</summary>
    public static Experiment WriteOut(RunSetup setup)
    {
        var algorithm = setup.Experiment.Algorithm;
        if (AlgorithmSetup.EntryOf(setup.Experiment).Implementation == typeof(EControl) && algorithm.Options["eta"] is null)
        {
            var eta = EControl.ComputeDefaultEta(setup.Runtime.Settings.Up.Compressor, setup.Problem.Layout.Dim);
            algorithm = algorithm with { Options = algorithm.Options.With("eta", eta) };
        }

        var local = setup.Experiment.Local;
        if (local.Adversarial is { } attack && attack["step"] is null && attack.NumberOrNull("radius") is > 0 and var radius)
            local = local with { Adversarial = attack.With("step", radius) };
        return setup.Experiment with { Algorithm = algorithm, Local = local };
    }
}
