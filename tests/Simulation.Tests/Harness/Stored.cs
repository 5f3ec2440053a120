namespace Starling.Simulation.Tests.Harness;

internal static class Stored
{
    public static VerificationResult Verify(string directory, ComputeTarget? target = null, Catalogue? catalogue = null) =>
        new RunRepetition(directory, "verify", catalogue, target).VerifyComplete(share: null, CancellationToken.None);

    /// <summary>Returns the experiment as it is read from a run that lists no correction.</summary>
    public static Experiment WithoutCorrections(Experiment experiment, EarlierReading reading = EarlierReading.None) =>
        experiment with { Origin = RunOrigin.New.AsStored() with { Reading = reading } };
}
