namespace Starling.Chaos;

/// <summary>The same experiments in one process, as <c>starling run</c> does it.</summary>
public static class Undisturbed
{
    /// <summary>An experiment's name.</summary>
    public static string NameOf(string text) => ExperimentFile.Parse(text, "chaos.yaml").Name;

    /// <summary>SHA-256 of the final parameters.</summary>
    public static string FinalHash(string text)
    {
        var folder = new TempFolder();
        try
        {
            var experiment = ExperimentFile.Parse(text, Path.Combine(folder.Path, "chaos.yaml"));
            return new Simulator(TimeProvider.System).Run(
                experiment with { Output = experiment.Output with { Directory = folder.Path } }, new Silent(), CancellationToken.None).FinalHash;
        }
        finally
        {
            folder.Dispose();
        }
    }

    private sealed class Silent : IRunObserver
    {
        public void Started(RunSetup setup, string directory, int roundsDone)
        {
        }

        public void RoundFinished(RoundRecord record)
        {
        }
    }
}
