using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text.Json;

namespace Starling.Python;

/// <summary>A user's file of Python: its classes as words of the experiment file, and the processes that compute with them.</summary>
internal sealed class PythonProgram : IDisposable
{
    private readonly string _path;
    private readonly List<PythonProcess> _idle = [];
    private readonly ConditionalWeakTable<ParameterLayout, PythonModel> _models = [];
    private readonly JsonElement _content;
    private readonly string _signature;

    /// <summary>Starts a first process, which runs the file.</summary>
    /// <param name="path">Full path of the file.</param>
    /// <exception cref="InputException">There is no Python with PyTorch, or the file has a fault.</exception>
    public PythonProgram(string path)
    {
        _path = path;
        (_content, _signature) = Checked(process => (process.Ask("describe"), process.Ask("signature").GetString()!));
        var folder = Path.GetDirectoryName(path)!;
        string[] imports = [.. Texts(_content.GetProperty("imports"))];
        Source = new(Path.GetFileName(path), path, HashOf([path, .. imports.Select(name => Path.Combine(folder, name))]))
        {
            Imports = imports,
        };
    }

    /// <summary>The file, and those beside it that it reads code from.</summary>
    public ProgramSource Source { get; }

    /// <summary>Adds the file's classes to what experiment files may name.</summary>
    public Catalogue AddTo(Catalogue catalogue) => catalogue with
    {
        Models = [.. catalogue.Models, .. _content.GetProperty("models").EnumerateArray().Select(ModelOf)],
        Algorithms = [.. catalogue.Algorithms, .. _content.GetProperty("algorithms").EnumerateArray().Select(AlgorithmOf)],
        Sources = [.. catalogue.Sources, .. _content.GetProperty("sources").EnumerateArray().Select(SourceOf)],
    };

    /// <summary>The file's module with these parameters; null where the model is one of the engine's.</summary>
    public PythonModel? ModelOf(ParameterLayout layout) => _models.TryGetValue(layout, out var model) ? model : null;

    /// <summary>Does something with a process that nobody else uses meanwhile.</summary>
    /// <param name="model">The model that it is about: a process that has it is taken before others.</param>
    /// <param name="work">What to do.</param>
    /// <exception cref="StarlingException">The user's code failed, or the process ended.</exception>
    public T With<T>(PythonModel? model, Func<PythonProcess, T> work)
    {
        var process = Take(model);
        try
        {
            return work(process);
        }
        finally
        {
            if (process.IsIdle)
            {
                lock (_idle)
                    _idle.Add(process);
            }
            else
            {
                process.Dispose();
            }
        }
    }

    public void Dispose() => _idle.ForEach(process => process.Dispose());

    private PythonProcess Take(PythonModel? model)
    {
        lock (_idle)
        {
            var place = _idle.FindLastIndex(process => process.Model == model);
            place = place < 0 ? _idle.Count - 1 : place;
            if (place >= 0)
            {
                var process = _idle[place];
                _idle.RemoveAt(place);
                return process;
            }
        }

        return new(_path);
    }

    /// <summary>The same before the first round, when what is wrong with the file is a fault of the input.</summary>
    /// <param name="work">What to do.</param>
    /// <exception cref="InputException">The user's code failed, or the process ended.</exception>
    public T Checked<T>(Func<PythonProcess, T> work)
    {
        try
        {
            return With(null, work);
        }
        catch (StarlingException e) when (e is not InputException)
        {
            throw new InputException(e.Message);
        }
    }

    private ModelKind ModelOf(JsonElement kind) =>
        new(kind[0].GetString()!, kind[1].GetString()!, [.. kind[2].EnumerateArray().Select(OptionOf)], (options, task) =>
        {
            task.RequireBias(kind[0].GetString()!);
            var model = new PythonModel(kind[0].GetString()!, options, task);
            var layout = new ParameterLayout();
            var made = Checked(process => process.Make(model));
            var width = made[1].GetInt32();
            foreach (var parameter in made[0].EnumerateArray())
                layout.Add(parameter[0].GetString()!, [.. parameter[1].EnumerateArray().Select(size => size.GetInt32())]);
            _models.Add(layout, model);
            return new(layout, Start(model, layout), "python", () => new PythonNetwork(this, model, layout.Dim, width))
            {
                HasInputGradients = !model.IsText,
                Layers = width > 0 ? [Layer.Representation, Layer.Outputs] : [Layer.Outputs],
                Dependencies = _signature,
            };
        })
        {
            HasOwnStart = true,
            StaysOnHost = true,
            ReadsText = true,
        };

    private Kind<SourceData, DataTask> SourceOf(JsonElement kind) =>
        new PythonSource(this, kind[0].GetString()!).KindOf(kind[1].GetString()!, [.. kind[2].EnumerateArray().Select(OptionOf)]);

    private AlgorithmEntry AlgorithmOf(JsonElement kind)
    {
        var (name, vectors) = (kind[0].GetString()!, PythonVectors.Of(kind[3]));
        return new(
            name, kind[1].GetString()!, "", AlgorithmKind.Federated, CompressionUse.Optional,
            [.. kind[2].EnumerateArray().Select(OptionOf), Option.Weighting("uniform")],
            (options, settings) => settings.Local.ClipNorm is null
                ? new PythonRule(name, options, settings.Problem.Layout.Dim)
                    .RuntimeOf(this, vectors, options.Choice<Weighting>("weighting"), settings)
                : throw new InputException($"local.clip_norm: {name} has its own update rule, which does not use this key; remove it."))
        {
            Implementation = typeof(PythonRule),
            HasOwnSteps = true,
            HasWholeModel = true,
            SummedVectors = vectors.Up.Count,
            Passes = kind[4].GetInt32(),
        };
    }

    // The module draws all of its parameters at once.
    private InitialValues[] Start(PythonModel model, ParameterLayout layout)
    {
        var start = new float[layout.Dim];
        return [.. layout.Slots.Select((slot, i) => (InitialValues)((random, tensor) =>
        {
            if (i == 0)
            {
                var seed = (long)(random.NextUInt64() >> 1);
                Checked(process =>
                {
                    process.Prepare(model, layout.Dim, vectors: 2, others: 0);
                    process.Ask("start", [.. model.Arguments, seed]);
                    process.Read(0, start);
                    return true;
                });
            }

            start.AsSpan(slot.Offset, slot.Length).CopyTo(tensor);
        }))];
    }

    private static Option OptionOf(JsonElement option)
    {
        var (name, kind, value) = (option[0].GetString()!, Enum.Parse<OptionKind>(option[1].GetString()!), option[2]);
        return new(name, kind, "")
        {
            Required = option[3].GetBoolean(),
            Nullable = !option[3].GetBoolean() && value.ValueKind == JsonValueKind.Null,
            Default = value.ValueKind == JsonValueKind.Null ? null : kind switch
            {
                OptionKind.Boolean => value.GetBoolean(),
                OptionKind.Integer => value.GetInt32(),
                OptionKind.Number => value.GetDouble(),
                OptionKind.Integers => new ValueList<int>([.. value.EnumerateArray().Select(item => item.GetInt32())]),
                OptionKind.Numbers => new ValueList<double>([.. value.EnumerateArray().Select(item => item.GetDouble())]),
                OptionKind.Words => new ValueList<string>([.. Texts(value)]),
                _ => value.GetString(),
            },
        };
    }

    private static IEnumerable<string> Texts(JsonElement list) => list.EnumerateArray().Select(item => item.GetString()!);

    private static string HashOf(IReadOnlyList<string> files)
    {
        if (files.Count == 1)
            return Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(files[0])));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files)
            hash.AppendData(SHA256.HashData(File.ReadAllBytes(file)));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
