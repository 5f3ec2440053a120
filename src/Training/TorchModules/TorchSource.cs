using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>A TorchSharp dataset as a data source. It is read once per process, when an experiment first needs it. Thread-safe.</summary>
/// <param name="label">The field with each sample's class, or null.</param>
internal sealed class TorchSource(string name, utils.data.Dataset train, utils.data.Dataset? test, string? label)
{
    private const int MaxClasses = 1_000_000;

    private readonly Lock _lock = new();
    private readonly DatasetReader _train = new(name, train, isTest: false);
    private readonly DatasetReader? _test = test is null ? null : new(name, test, isTest: true);
    private readonly Dictionary<bool, SourceData> _read = [];
    private SampleFields? _fields;
    private bool? _isRandom;

    public Kind<SourceData, DataTask> CreateKind() =>
        new(name, "A TorchSharp dataset.", [SourceOptions.TestFraction, .. SourceOptions.Dealt], (_, task) => Read(task))
        {
            HasTorchDataset = true,
            Traits = label is null ? [Trait.ClassLabels.RuledOut("was added without a label field")] : [],
            WrappedCode = test is null ? [train.GetTensor] : [train.GetTensor, test.GetTensor],
        };

    /// <summary>Returns the fields, and the first rows for a trial. It reads no others, so a device needs only one sample.</summary>
    /// <exception cref="InputException">The samples cannot be read.</exception>
    public (SampleFields Fields, float[] Rows) ReadTrialRows() => UseDataset(fields =>
    {
        CheckSize(fields, ModuleInputs.TrialSamples);
        return (fields, _train.ReadRows(fields, ModuleInputs.TrialSamples));
    });

    private SourceData Read(DataTask task) => UseDataset(fields =>
    {
        var needsAllFields = task.NeedsAllFields;
        if (!_read.TryGetValue(needsAllFields, out var data))
            _read[needsAllFields] = data = ReadSamples(fields, needsAllFields ? null : FindInput(fields));
        if (_isRandom ??= _train.IsRandom(fields) || _test?.IsRandom(fields) == true)
        {
            task.Origin.Reject(
                $"data.source: {name} returns different samples each time it is read, as with random transforms, but it is read only "
                + "once. Augment images with data.augment or in the loss of a task, and create generated samples in the constructor, "
                + "from a seeded generator.");
        }

        return data;
    });

    private T UseDataset<T>(Func<SampleFields, T> use)
    {
        lock (_lock)
        {
            TorchRuntime.Prepare();
            return NativeAbort.RunTrial(() => use(_fields ??= _train.ReadFields()));
        }
    }

    // With an input, the rows have only that field.
    private SourceData ReadSamples(SampleFields fields, SampleField? input)
    {
        var labelField = label is null ? null : FindLabel(fields);
        CheckSize(fields, _train.CountSamples() + (_test?.CountSamples() ?? 0));
        var samples = ReadSplit(_train, fields, labelField, input);
        var tests = _test is null ? null : ReadSplit(_test, fields, labelField, input);
        if (tests is not null && labelField is not null)
        {
            var classes = Math.Max(samples.Classes, tests.Classes);
            samples = samples.WithClasses(classes);
            tests = tests.WithClasses(classes);
        }

        return new(samples, tests);
    }

    private static Dataset ReadSplit(DatasetReader reader, SampleFields fields, SampleField? labelField, SampleField? input)
    {
        var width = (int)fields.Width;
        var rows = reader.ReadRows(fields, reader.CountSamples());
        if (labelField is null)
            return Dataset.OfTargets(rows, width, new float[rows.Length / width]);
        var values = SelectField(rows, fields, labelField);
        if (Array.FindIndex(values, value => value is < 0 or >= MaxClasses) is >= 0 and var wrong)
        {
            throw new InputException(
                $"{reader.NameSample(wrong)}: '{labelField.Name}' is {values[wrong]}; use classes from 0 to {MaxClasses - 1}.");
        }

        var labels = Array.ConvertAll(values, value => (int)value);
        if (input is null)
            return Dataset.OfFloats(rows, width, labels, labels.Max() + 1);
        var features = SelectField(rows, fields, input);
        if (Array.FindIndex(features, value => !float.IsFinite(value)) is >= 0 and var gap)
            throw new InputException($"{reader.NameSample(gap / input.Size)}: '{input.Name}' is not finite; replace it in GetTensor.");
        ImageShape? image = input.Shape is [var channels, var height, var columns] ? new((int)channels, (int)height, (int)columns) : null;
        return Dataset.OfFloats(features, (int)input.Size, labels, labels.Max() + 1, image);
    }

    private static float[] SelectField(float[] rows, SampleFields fields, SampleField field)
    {
        var width = (int)fields.Width;
        var size = (int)field.Size;
        var offset = fields.LocateField(field);
        var values = new float[rows.Length / width * size];
        for (var row = 0; row < rows.Length / width; row++)
            rows.AsSpan((row * width) + offset, size).CopyTo(values.AsSpan(row * size));
        return values;
    }

    private SampleField FindLabel(SampleFields fields)
    {
        var field = fields.All.FirstOrDefault(one => one.Name == label)
            ?? throw new InputException($"data.source: {name} has no field '{label}'; pass one of {fields.Names} as its label.");
        if (field.Size != 1 || is_floating_point(field.Type) || is_complex(field.Type))
            throw new InputException($"data.source: the label '{label}' of {name} is {field}; return one integer per sample.");
        return field;
    }

    private SampleField FindInput(SampleFields fields)
    {
        var labelField = label is null ? null : FindLabel(fields);
        if (labelField is not null && fields.All.Except([labelField]).ToArray() is [{ Size: > 0 } input])
            return input;
        throw new InputException(
            $"model.kind: a classifier needs samples with one input and a label, but {name} has the fields {fields.Names} and "
            + $"{(label is null ? "no label" : $"the label '{label}'")}; train them with a task from AddTask.");
    }

    // Holding out test samples, or selecting the input, makes a second copy.
    private void CheckSize(SampleFields fields, long count)
    {
        var bytes = (double)count * fields.Width * sizeof(float);
        var limit = Math.Min(MemoryBudget.Target / 2, (long)Array.MaxLength * sizeof(float));
        if (bytes <= limit)
            return;
        throw new InputException(
            $"data.source: {name} has {count:N0} samples of {fields.Width:N0} values, which take {bytes / 1e9:0.##} GB as float32, but at "
            + $"most {limit / 1e9:0.##} GB fit in this process; use fewer or smaller samples.");
    }
}
