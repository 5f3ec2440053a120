namespace Starling.Client.Remote;

internal static class SiloNames
{
    /// <summary>Names the home silo of an experiment, and counts its other silos. The text is empty if the server names none.</summary>
    public static string Format(Protos.V1.Experiment experiment) => TextLayout.ShortenList(experiment.Silos, maxShown: 1);
}
