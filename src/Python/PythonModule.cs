using System.Collections.Concurrent;
using System.Text.Json;

namespace Starling.Python;

/// <summary>A class or function of the user's file that creates a module, as a kind of section <c>model</c>.</summary>
/// <param name="program">Lends the processes.</param>
/// <param name="definition">The class or function.</param>
/// <param name="isEarlier">Whether workers behave as they did before <see cref="PythonProgram.WorkerVersion"/> was recorded.</param>
internal sealed class PythonModule(PythonProgram program, PythonDefinition definition, bool isEarlier)
{
    private const int Corrected = 2;

    // The experiments of a study ask for the same module many times.
    private readonly ConcurrentDictionary<(string Model, bool IsCorrected), Findings> _findings = [];

    /// <summary>
    /// The key that marks an experiment whose module earlier versions trained wrongly. It is written only for such a module, so that other
    /// experiments keep their hashes and their earlier clients. A stored experiment without it continues with the earlier arithmetic.
    /// </summary>
    public static Option Semantics { get; } = new(
        "python_semantics", OptionKind.Integer, "Set by Starling for a module that needs whole batches or has a mean loss.")
    {
        IsLater = true,
        Min = Corrected,
        Max = Corrected,
    };

    /// <summary>The entry of the catalogue.</summary>
    public ModelKind Kind => new(definition.Name, definition.Summary, [.. definition.Options, Semantics], Create)
    {
        HasOwnStart = true,
        StaysOnHost = true,
        IsInPython = true,
        ReadsText = true,
    };

    private Architecture Create(OptionValues options, ModelTask task)
    {
        task.RequireBias(definition.Name);
        var isCorrected = !task.Context.LaterRules.IsStored || options[Semantics.Name] is not null;
        var plain = new PythonModel(definition.Name, definition.Arguments(options), task, isEarlier);
        var (found, buffers) = _findings.GetOrAdd((plain.Text, isCorrected), _ => Probe(plain, isCorrected));
        var layout = new ParameterLayout();
        foreach (var parameter in found.GetProperty("layout").EnumerateArray())
            layout.Add(parameter[0].GetString()!, [.. parameter[1].EnumerateArray().Select(size => size.GetInt32())]);
        (string, string)[] tied = [.. found.GetProperty("tied").EnumerateObject().Select(tie => (tie.Name, tie.Value.GetString()!))];
        var state = new InitialState(layout, tied, buffers);
        var (given, note) = state.BuffersOf(task.Context);
        var model = plain.With(found, given);
        var corrections = PythonDefinition.Texts(found.GetProperty("corrections"));
        if (isCorrected && corrections.Length > 0)
            options = options.With(Semantics.Name, Corrected);
        program.Register(layout, model);
        return new(layout, Start(model, layout), "python", () => new PythonNetwork(program, model, layout.Dim))
        {
            HasInputGradients = !model.IsText,
            Layers = model.Width > 0 ? [Layer.Representation, Layer.Outputs] : [Layer.Outputs],
            Dependencies = program.Signature,
            Module = new(options, tied, [.. given.UnionBy(buffers, buffer => buffer.Name)], state.Read)
            {
                Notes =
                [
                    .. corrections.Where(_ => !isCorrected).Select(Uncorrected), .. PythonDefinition.Texts(found.GetProperty("notes")),
                    .. note is null ? [] : (string[])[note],
                ],
                Unused = PythonDefinition.Texts(found.GetProperty("unused")),
            },
        };
    }

    private static string Uncorrected(string fault) =>
        $"An earlier version started this run, and it continues as it began: {fault}. A new run trains as PyTorch does.";

    private Findings Probe(PythonModel model, bool isCorrected)
    {
        using var file = new ExchangeFile();
        var found = program.Checked(process => process.Ask("probe", model.Description, isCorrected, file.Path));
        return new(found, File.Exists(file.Path) ? SafeTensorsReader.Read(file.Path, _ => true) : []);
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
                program.Checked(process =>
                {
                    process.Prepare(model, layout.Dim, vectors: 2, others: 0);
                    process.Ask("start", model.Description, seed);
                    process.Read(0, start);
                    return true;
                });
            }

            start.AsSpan(slot.Offset, slot.Length).CopyTo(tensor);
        }))];
    }

    private sealed record Findings(JsonElement Report, IReadOnlyList<SafeTensor> Buffers);
}
