namespace Starling.Reports.Studies;

/// <summary>The result of re-running a study.</summary>
/// <param name="Runs">The number of runs that were repeated.</param>
/// <param name="Differing">One sentence per mismatch; empty if everything matches.</param>
/// <param name="SameKernels">Whether every run could be compared bit for bit.</param>
internal sealed record StudyVerification(int Runs, IReadOnlyList<string> Differing, bool SameKernels)
{
    /// <summary>Re-runs a study in memory, compares every round, and checks the numbers and verdicts of its stored tables.</summary>
    /// <param name="path">The study directory, or its package study.zip.</param>
    /// <param name="most">The number of runs to repeat, spread evenly over the study; null repeats all.</param>
    /// <param name="catalogue">The types that its experiment files may name; null uses the built-in catalogue.</param>
    /// <param name="cancellation">Stops the runs.</param>
    /// <exception cref="InputException">The path is not a study, or the study is incomplete.</exception>
    public static StudyVerification Run(string path, int? most, Catalogue? catalogue, CancellationToken cancellation)
    {
        if (Directory.Exists(path))
            return VerifyFolder(Path.GetFullPath(path), most, catalogue, cancellation);
        var folder = Directory.CreateTempSubdirectory("starling-study-");
        try
        {
            StudyPackage.Unpack(path, folder.FullName);
            return VerifyFolder(folder.FullName, most, catalogue, cancellation);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static StudyVerification VerifyFolder(string folder, int? most, Catalogue? catalogue, CancellationToken cancellation)
    {
        var study = StudyFile.Read(folder)
            ?? throw new InputException($"{folder}: {StudyFile.Name} not found; pass a study directory.");
        var table = study.Compare(folder, new() { Level = study.Level });
        var runs = (from arm in study.Arms from run in arm.Runs select (Arm: arm.Name, run.Seed, Folder: Path.Combine(folder, run.Folder)))
            .Where(run => Manifest.Read(new RunFolder(run.Folder).Manifest).Hashes.Final is not null).ToArray();
        var count = Math.Min(most ?? runs.Length, runs.Length);
        runs = [.. Enumerable.Range(0, count).Select(i => runs[(int)((long)i * runs.Length / count)])];
        var results = new VerificationResult[count];
        Parallel.For(0, count, new() { MaxDegreeOfParallelism = Environment.ProcessorCount, CancellationToken = cancellation }, i =>
            results[i] = Simulator.Verify(runs[i].Folder, cancellation, catalogue: catalogue));
        var differing = runs.Zip(results).Where(run => !run.Second.Agrees).Select(run => $"{run.First.Arm}, seed {run.First.Seed}: "
            + (run.Second.FirstDifference is { } round ? $"round {round} is the first that differs." : "the final parameters differ."));
        return new(count, [.. differing, .. StoredResults.FaultsIn(folder, table)], results.All(result => result.SameKernels));
    }
}
