using System.Text.Json;

namespace Starling.Python;

/// <summary>A data set of the user's file, read into the arrays that partitions and hashes work on.</summary>
/// <param name="program">Lends the process that reads it.</param>
/// <param name="name">Name of the class.</param>
internal sealed class PythonSource(PythonProgram program, string name)
{
    // What it took to read more than this, the process would keep.
    private const long LargeBytes = 64 << 20;

    private readonly Lock _lock = new();
    private (string Text, SourceData Data)? _last;

    /// <summary>The data set as a source of section <c>data</c>.</summary>
    /// <param name="summary">What it is, in one line.</param>
    /// <param name="options">The arguments of its constructor.</param>
    /// <exception cref="InputException">An argument is called as a key of every source.</exception>
    public Kind<SourceData, DataTask> KindOf(string summary, IReadOnlyList<Option> options)
    {
        IReadOnlyList<Option> common = [SourceOptions.TestFraction, .. SourceOptions.Dealt];
        return options.FirstOrDefault(option => common.Any(other => other.Name == option.Name)) is { } taken
            ? throw new InputException($"{name}: '{taken.Name}' is a built-in key of the data section; rename this argument.")
            : new(name, summary, [.. options, .. common], (values, task) =>
                Read(options.ToDictionary(option => option.Name, option => values[option.Name]), task));
    }

    // Several experiments of a process read the same.
    private SourceData Read(Dictionary<string, object?> options, DataTask task)
    {
        var text = JsonSerializer.Serialize(new object[] { options, task.Labels, task.NeedsImages, task.LaterRules.IsStored });
        lock (_lock)
        {
            if (_last?.Text != text)
                _last = (text, program.Checked(process => Read(process, options, task)));
            return _last.Value.Data;
        }
    }

    private SourceData Read(PythonProcess process, Dictionary<string, object?> options, DataTask task)
    {
        var file = process.Ask("samples", name, options);
        var path = process.FileOf(file[0].GetInt32());
        try
        {
            var data = NpzSource.Kind.Create(NpzSource.Kind.Values(("path", path)), task with { PartitionOptions = OptionValues.None });
            return data with { Notes = [.. data.Notes.Select(Named)] };
        }
        catch (InputException e)
        {
            throw new InputException([.. e.Faults.Select(Named)]);
        }
        finally
        {
            process.Ask("close", file[0].GetInt32());
            if (file[1].GetInt64() > LargeBytes)
                process.Retire();
        }

        string Named(string line) => line.Replace(path, name, StringComparison.Ordinal);
    }
}
