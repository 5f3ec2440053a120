using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Starling.Python.Workers;

/// <summary>
/// The files that one worker of a server has opened. A worker reports a file only when it is new or has changed, and may serve several
/// experiments, so each of them gets the earlier reports too. Only the borrower of the worker may use this object.
/// </summary>
/// <param name="plugInFolder">The directory of the plug-in's file.</param>
internal sealed class WorkerFiles(string plugInFolder)
{
    private readonly Dictionary<(string Name, bool IsReadOnImport), Entry> _entries = [];
    private readonly ConditionalWeakTable<object, StrongBox<long>> _taken = [];
    private long _count;

    /// <summary>Records the findings that came with one answer.</summary>
    public void Record(JsonElement findings)
    {
        var opened = new OpenedFiles(plugInFolder);
        FileFindings.Record(findings, imported: null, opened);
        foreach (var file in opened.ListOpened())
            _entries[(file.Name, file.IsReadOnImport)] = new(file, ReadWriteTime(file.Name), ++_count);
    }

    /// <summary>Returns the files that an experiment has not been given yet.</summary>
    /// <param name="experiment">Any object that identifies the experiment.</param>
    public OpenedFile[] TakeNew(object experiment)
    {
        if (!_taken.TryGetValue(experiment, out var taken))
        {
            _taken.Add(experiment, new(_count));
            return [.. _entries.Values.Where(IsInherited).Select(entry => entry.File)];
        }

        var first = taken.Value + 1;
        taken.Value = _count;
        return first > _count ? [] : [.. _entries.Values.Where(entry => entry.Number >= first).Select(entry => entry.File)];
    }

    // What the import has read stays in the worker. If a call has read a file that was edited since, the next read reports it again.
    private bool IsInherited(Entry entry) =>
        entry.File.IsReadOnImport || entry.File.Version is null || entry.WriteTime == ReadWriteTime(entry.File.Name);

    private DateTime? ReadWriteTime(string name)
    {
        try
        {
            return FileHashes.Describe(OpenedFiles.Locate(name, plugInFolder)).LastWriteTimeUtc;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null;
        }
    }

    private sealed record Entry(OpenedFile File, DateTime? WriteTime, long Number);
}
