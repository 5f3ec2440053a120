namespace Starling.Training.Data.Sources;

/// <summary>The test files of a directory. One that is named like a client's file has that client's tests.</summary>
internal static class TestTables
{
    /// <summary>The owner of a test sample that is only in the common test set.</summary>
    public const int NoClient = -1;

    /// <param name="source">The samples, whose clients are files.</param>
    /// <param name="tests">The tables of its test set, in order.</param>
    /// <param name="needsClients">Whether the run evaluates each client on its own test samples.</param>
    public static SourceData AssignClients(SourceData source, IReadOnlyList<ClientSamples> tests, bool needsClients)
    {
        var names = source.ClientNames!;
        var clients = names.Index().ToLookup(client => Names.Composed(client.Item), client => client.Index);
        int[] owners = [.. tests.Select(test => clients[Names.Composed(test.Client!)].FirstOrDefault(NoClient))];
        string[] unowned = [.. tests.Where((_, i) => owners[i] == NoClient).Select(test => test.Client!)];
        if (unowned.Length < tests.Count)
        {
            source = source with
            {
                TestOwners = [.. tests.SelectMany((test, i) => Enumerable.Repeat(owners[i], test.Train.Labels.Count))],
            };
        }

        if (!needsClients || unowned.Length == 0 || source.TestOwners is null)
            return source;
        var message = $"data.test_path: no client is named {Names.List(unowned, "files")}, so evaluation.personalised cannot use "
            + $"these samples; name test files like the training files {Names.List(names, "files")}.";
        return source with { Notes = [.. source.Notes, message] };
    }
}
