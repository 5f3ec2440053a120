namespace Starling.Simulation.Tests.Harness;

internal static class SiteSetup
{
    /// <summary>Prepares an external client from the server's configuration and initial parameters.</summary>
    public static ExternalSetup Load(string configuration, float[] x0, Dataset data, ComputeTarget? target = null, Catalogue? catalogue = null) =>
        ExternalSetup.ForClient(ExternalSetup.Read(configuration, catalogue ?? Catalogue.BuiltIn), x0, new(data), client: null, target);
}
