namespace Starling.Runs.Keys;

/// <summary>Compares the data and the model that two machines have loaded for the same experiment.</summary>
internal static class SetupKeys
{
    // It depends on the device and on the version of a server.
    private const string Backend = "model.cpu_backend";

    /// <summary>Lists the keys under <c>data</c> and <c>model</c> that differ between two resolved files, apart from the backend.</summary>
    /// <remarks>
    /// Keys that the expected file lacks are skipped, because a stored file need not have all keys. A fitted key counts with the word
    /// that the user wrote, so values from the statistics of sites are no difference.
    /// </remarks>
    internal static IReadOnlyList<string> ListDiffering(string expectedResolvedText, string actualResolvedText)
    {
        var actual = Configuration.Of(actualResolvedText).ToLookup(key => key.Name, key => key.Value);
        var differing = new List<string>();
        foreach (var (name, expected) in Configuration.Of(expectedResolvedText).Where(key => IsCompared(key.Name)))
        {
            var value = actual[name].FirstOrDefault(Configuration.Unset);
            if (NormaliseValue(value) != NormaliseValue(expected))
                differing.Add(name);
        }

        return differing;
    }

    private static bool IsCompared(string key) => key != Backend && (Configuration.IsIn(key, "data") || Configuration.IsIn(key, "model"));

    // A stored file may have 1E-08 for 1.0E-08.
    private static string NormaliseValue(string value) => value.Replace(".0E", "E", StringComparison.Ordinal);
}
