using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>Converts between a module's tensors and those of a safetensors file, without rounding.</summary>
internal static class StateDict
{
    private static readonly (string Name, ScalarType Type)[] _types =
    [
        ("F64", ScalarType.Float64), ("F32", ScalarType.Float32), ("F16", ScalarType.Float16), ("BF16", ScalarType.BFloat16),
        ("I64", ScalarType.Int64), ("I32", ScalarType.Int32), ("I16", ScalarType.Int16), ("I8", ScalarType.Int8),
        ("U8", ScalarType.Byte), ("BOOL", ScalarType.Bool), ("C64", ScalarType.ComplexFloat32),
    ];

    /// <summary>Copies a tensor on the CPU, with its own element type.</summary>
    /// <exception cref="InputException">Safetensors files cannot hold that type.</exception>
    public static SafeTensor Export(string name, Tensor value)
    {
        var type = Array.Find(_types, type => type.Type == value.dtype).Name
            ?? throw new InputException($"model: the elements of '{name}' are {value.dtype}, which cannot be saved; use float32.");
        using var scope = NewDisposeScope();
        var bytes = value.detach().contiguous().bytes.ToArray();
        return new(name, value.shape, default) { Raw = new(type, new(bytes)) };
    }

    /// <summary>Overwrites some of a module's tensors with raw ones of the same names and shapes.</summary>
    public static void Load(nn.Module module, IEnumerable<SafeTensor> tensors)
    {
        var targets = module.state_dict();
        using var quiet = no_grad();
        foreach (var stored in tensors)
        {
            using var value = empty(stored.Shape, Array.Find(_types, type => type.Name == stored.Raw!.Type).Type, CPU);
            stored.Raw!.Bytes.Value.CopyTo(value.bytes);
            targets[stored.Name].copy_(value);
        }
    }

    /// <summary>Describes the first name or shape in which a module and a file differ, or returns null.</summary>
    public static string? FindMismatch(nn.Module module, IReadOnlyList<SafeTensor> tensors)
    {
        var targets = module.state_dict();

        // One name of a shared tensor is enough. A stored file may have no more for a constant buffer.
        var given = tensors.Select(stored => targets.GetValueOrDefault(stored.Name)?.Handle).ToHashSet();
        if (targets.Keys.FirstOrDefault(name => !given.Contains(targets[name].Handle)) is { } missing)
            return $"the file has no '{missing}'";
        foreach (var (name, shape, _) in tensors)
        {
            if (!targets.TryGetValue(name, out var target))
                return $"the module has no '{name}'";
            if (!target.shape.SequenceEqual(shape))
                return $"'{name}' has shape ({string.Join(", ", shape)}), but the module's has ({string.Join(", ", target.shape)})";
        }

        return null;
    }

    /// <summary>Lists the further names of tensors that several layers share, each with the name that the layout uses.</summary>
    public static (string Name, string Original)[] ListTied(nn.Module module)
    {
        var listed = module.named_parameters().Select(pair => pair.name).ToHashSet();
        listed.UnionWith(module.named_buffers().Select(pair => pair.name));
        return
        [
            .. from entry in module.state_dict()
               group entry.Key by entry.Value.Handle into names
               let original = names.FirstOrDefault(listed.Contains, names.First())
               from name in names
               where name != original
               select (name, original),
        ];
    }
}
