namespace Starling.Experiments;

/// <summary>A file that a Python plug-in has opened. Silos store this record as JSON.</summary>
/// <param name="Name">Its name, as in <see cref="OpenedFiles"/>.</param>
/// <param name="Version">Its SHA-256, <c>missing</c> or <c>mixed</c>. Null if the plug-in writes the file.</param>
/// <param name="IsReadOnImport">Whether the import of the plug-in has read it.</param>
internal sealed record OpenedFile(string Name, string? Version, bool IsReadOnImport)
{
    /// <summary>The maximum number of files in the header of a submission.</summary>
    public const int MaxSubmitted = 256;

    /// <summary>The maximum length of their names.</summary>
    public const int MaxNameLength = 1024;

    /// <summary>Whether the header of a submission may list a file. Its name appears in warnings, so it must be printable.</summary>
    public static bool IsSubmittable(string name, string? version) =>
        name.Length is > 0 and <= MaxNameLength
        && !name.Any(char.IsControl)
        && version is not null
        && (version == OpenedFiles.Missing || PlugInCode.IsHash(version));

    /// <summary>Adds the file to a collection.</summary>
    public void AddTo(OpenedFiles files)
    {
        if (Version is null)
            files.AddWritten(Name);
        else
            files.AddRead(Name, Version, IsReadOnImport);
    }
}

/// <summary>Workers that tell each experiment of a server which files they have opened.</summary>
internal interface IReportsOpenedFiles
{
    /// <summary>Reports the files of the workers that an experiment uses, until its token is cancelled.</summary>
    /// <param name="report">Called after each use of a worker, with the files that are new to the experiment, from any thread.</param>
    /// <param name="experiment">The token that is passed to <see cref="IPlugInWorkers.OpenCatalogue"/>.</param>
    void WatchFiles(Action<IReadOnlyList<OpenedFile>> report, CancellationToken experiment);
}
