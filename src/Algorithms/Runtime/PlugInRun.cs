using System.Collections.Concurrent;

namespace Starling.Algorithms.Runtime;

/// <summary>How the Python workers of one loaded experiment behave, and what their checks have found. Thread-safe.</summary>
internal sealed class PlugInRun
{
    /// <summary>
    /// The version of the workers' behaviour, which a run's manifest records. Besides what <see cref="Rule"/> lists, workers of version 2
    /// evaluated a task in batches of 64, and did not unfreeze what a training loop had frozen.
    /// Up to version 4, the check for hidden state missed objects such as slots, and the rules of device_rules.py did not apply.
    /// </summary>
    public const int NewestVersion = 6;

    private readonly ConcurrentDictionary<string, long> _calls = [];
    private readonly OrderedDictionary<string, string> _notes = [];
    private Action<IReadOnlyList<string>>? _watcher;

    /// <summary>The version of the workers' behaviour with which the experiment started.</summary>
    public int WorkerVersion { get; init; } = NewestVersion;

    public RunRules Rules { get; init; } = RunRules.Current;

    /// <summary>Returns a note on parameters that got no gradient in a step, or null if that is harmless.</summary>
    public Func<IEnumerable<string>, string?> DescribeUnused { get; set; } = _ => null;

    /// <summary>The fault that has ended the run, if any. A retry must not get past it.</summary>
    public string? Fault { get; set; }

    /// <summary>The object that keeps the notes in place of this one, or null.</summary>
    public PlugInRun? NotesOwner { get; init; }

    /// <summary>The notes so far, one sentence each.</summary>
    public IReadOnlyList<string> Notes
    {
        get
        {
            lock (_notes)
                return [.. _notes.Values];
        }
    }

    /// <summary>Counts a call to a worker, and returns its number among the calls of that name, from 1.</summary>
    public long CountCall(string name) => _calls.AddOrUpdate(name, 1, (_, count) => count + 1);

    /// <summary>Keeps a note, and returns whether it is the first on its topic.</summary>
    public bool AddNote(string topic, string text)
    {
        if (NotesOwner is not null)
            return NotesOwner.AddNote(topic, text);
        lock (_notes)
        {
            if (!_notes.TryAdd(topic, text))
                return false;
        }

        _watcher?.Invoke(Notes);
        return true;
    }

    /// <summary>Passes all notes to a function, now and after each new one.</summary>
    public void WatchNotes(Action<IReadOnlyList<string>> watcher)
    {
        _watcher = watcher;
        watcher(Notes);
    }
}

/// <summary>A component whose workers report their findings to the experiment that it was created for.</summary>
internal interface IReportsFindings
{
    PlugInRun? Run { get; set; }
}
