using System.Text.Json;

namespace Starling.Training.Models;

/// <summary>
/// Carries a module's buffers and tied names to a server that lacks its code, so that the server can save a whole state dict. They are in
/// the metadata of the model's file, because a server may take every tensor of that file for a parameter.
/// </summary>
internal static class ModuleMetadata
{
    public const string Key = "state_dict";

    // As base64, these fit in the header of a safetensors file.
    private const int MaxBytes = 8 << 20;

    private static readonly JsonSerializerOptions _strict = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    /// <summary>The metadata entry, or none if the module has only parameters. Constants of more than 8 MiB in all are left out.</summary>
    public static IEnumerable<(string Key, string Text)> Collect(Architecture model)
    {
        if (model.Module is not { } module
            || (module.Tied.Count + module.Constants.Count + model.Buffers.Count == 0 && !model.HasBatchNorm))
            return [];
        Constant[] buffers = [.. module.Constants.Select(b => new Constant(b.Name, b.Raw!.Type, b.Shape, b.Raw.Bytes.Value))];
        var content = new Content(module.Tied.ToDictionary(), HasRoomFor(model) ? buffers : [])
        {
            Changing = [.. model.Buffers],
            HasBatchNorm = model.HasBatchNorm,
        };
        return [(Key, JsonSerializer.Serialize(content, _strict))];
    }

    /// <summary>Whether the entry can hold the constant buffers of a model.</summary>
    public static bool HasRoomFor(Architecture model) =>
        (model.Module?.Constants ?? []).Sum(buffer => (long)buffer.Raw!.Bytes.Value.Length) <= MaxBytes;

    /// <summary>Returns the model with what the entry of its file says. The text is null if there is no entry.</summary>
    /// <exception cref="InputException">The entry does not fit the layout, or is damaged.</exception>
    public static Architecture AddTo(Architecture model, string? text, string path, OptionValues options)
    {
        if (text is null)
            return model;
        if (Parse(text) is not { } content || !content.Fits([.. model.Layout.Slots.Select(slot => slot.Name)]))
            throw new InputException($"{path}: the metadata entry '{Key}' does not describe this model; submit the experiment again.");
        return model with
        {
            Buffers = content.Changing,
            HasBatchNorm = content.HasBatchNorm,
            Module = new(
                options,
                [.. content.Tied.OrderBy(tie => tie.Key, StringComparer.Ordinal).Select(tie => (tie.Key, tie.Value))],
                [.. content.Buffers.Select(b => new SafeTensor(b.Name, b.Shape, default) { Raw = new(b.Type, new(b.Bytes)) })],
                _ => null),
        };
    }

    private static Content? Parse(string text)
    {
        try
        {
            return JsonSerializer.Deserialize<Content>(text, _strict);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private sealed record Content(Dictionary<string, string> Tied, Constant[] Buffers)
    {
        public ChangingBuffer[] Changing { get; init; } = [];

        public bool HasBatchNorm { get; init; }

        public bool Fits(string[] parameters) =>
            Changing.Length < parameters.Length && Changing.Select(b => b?.Name).SequenceEqual(parameters[^Changing.Length..])
            && Tied.Values.All(parameters.Contains) && Array.TrueForAll(Buffers, b => b?.IsWhole() == true)
            && parameters.Concat(Tied.Keys).Concat(Buffers.Select(b => b.Name)).CountBy(name => name).All(name => name.Value == 1);
    }

    private sealed record Constant(string Name, string Type, long[] Shape, byte[] Bytes)
    {
        public bool IsWhole() => RawElements.TypeOf(Type) is { } type && Array.TrueForAll(Shape, size => size >= 0)
            && Shape.Aggregate((double)type.Size, (product, size) => product * size) == Bytes.Length;
    }
}
