using System.Numerics.Tensors;

namespace Starling.Files.Tensors;

/// <summary>
/// Reads what <c>torch.save(model.state_dict(), path)</c> writes since PyTorch 1.6: a zip archive with a pickle of names and shapes, and
/// the numbers of each storage in an entry of its own. Nothing of the pickle is run.
/// </summary>
internal sealed class StateDictReader
{
    private const string Pickle = "data.pkl", Remedy = "tensors are supported; write the file with torch.save(model.state_dict(), path)";
    private const int MaxPickle = 64 << 20;

    private static readonly Dictionary<string, TensorType> _types = new()
    {
        ["DoubleStorage"] = TensorType.ByName["F64"],
        ["FloatStorage"] = TensorType.ByName["F32"],
        ["HalfStorage"] = TensorType.ByName["F16"],
        ["BFloat16Storage"] = TensorType.ByName["BF16"],
        ["LongStorage"] = TensorType.ByName["I64"],
        ["IntStorage"] = TensorType.ByName["I32"],
        ["ShortStorage"] = TensorType.ByName["I16"],
        ["CharStorage"] = TensorType.ByName["I8"],
        ["ByteStorage"] = TensorType.ByName["U8"],
        ["BoolStorage"] = TensorType.ByName["BOOL"],
    };

    private readonly string _path;
    private readonly ZipArchive _archive;
    private readonly long _fileLength;
    private readonly Func<string, bool>? _isRaw;
    private readonly Dictionary<string, Numbers> _storages = [];

    private StateDictReader(string path, ZipArchive archive, long fileLength, Func<string, bool>? isRaw = null) =>
        (_path, _archive, _fileLength, _isRaw) = (path, archive, fileLength, isRaw);

    /// <summary>Whether a file is an archive as PyTorch writes them.</summary>
    /// <exception cref="InputException">It is missing, unreadable, a damaged archive, or in PyTorch's earlier format.</exception>
    public static bool IsOne(string path) => InputFile.Read(path, stream =>
    {
        if (FileKind.IsLegacyCheckpoint(stream))
        {
            throw new InputException(
                $"{path}: this checkpoint has the format of PyTorch before 1.6; load it with torch.load, and save it again with "
                + "torch.save.");
        }

        if (!FileKind.IsZip(stream))
            return false;
        using var archive = new ZipArchive(stream);
        return archive.Entries.Any(entry => entry.Name == Pickle);
    });

    /// <summary>Reads every tensor, in the order of the dictionary, as float32.</summary>
    /// <param name="path">The file.</param>
    /// <param name="isRaw">Selects by name the tensors that are read as <see cref="SafeTensor.Raw"/>. They need not be finite.</param>
    /// <exception cref="InputException">The file is missing or damaged, or holds anything but named tensors of finite numbers.</exception>
    public static IReadOnlyList<SafeTensor> Read(string path, Func<string, bool>? isRaw = null) => InputFile.Read(path, stream =>
    {
        using var archive = new ZipArchive(stream);
        return new StateDictReader(path, archive, stream.Length, isRaw).Read();
    });

    /// <summary>The integers under <c>model_args</c>, where nanoGPT records the configuration of a checkpoint. No tensor is read.</summary>
    /// <exception cref="InputException">The file is missing or damaged.</exception>
    public static Dictionary<string, long> ReadModelArguments(string path) => InputFile.Read(path, stream =>
    {
        using var archive = new ZipArchive(stream);
        var content = new StateDictReader(path, archive, stream.Length).Unpickle(_ => "tensor", _ => "storage");
        return (content.GetValueOrDefault("model_args") as Dictionary<object, object?> ?? [])
            .Where(pair => pair is { Key: string, Value: long }).ToDictionary(pair => (string)pair.Key, pair => (long)pair.Value!);
    });

    /// <summary>Reads whatever <c>torch.save</c> wrote, as the values of <see cref="PickleReader"/> and as float32 tensors.</summary>
    /// <exception cref="InputException">The file is missing or damaged, or holds other objects.</exception>
    public static object? ReadValue(string path) => InputFile.Read(path, stream =>
    {
        using var archive = new ZipArchive(stream);
        var reader = new StateDictReader(path, archive, stream.Length);
        return reader.UnpickleValue(reader.Tensor, reader.Storage);
    });

    private List<SafeTensor> Read() =>
    [
        .. StateDictOf(Unpickle(Tensor, Storage)).Select(pair => pair is { Key: string name, Value: SafeTensor tensor }
            ? Finite(tensor with { Name = name })
            : throw new InputException($"{_path}: '{pair.Key}' is not a tensor, and only {Remedy}.")),
    ];

    private Dictionary<object, object?> Unpickle(Func<List<object?>, object?> tensor, Func<List<object?>, object?> storage) =>
        UnpickleValue(tensor, storage) as Dictionary<object, object?>
        ?? throw new InputException($"{_path}: the file does not contain a dictionary, and only {Remedy}.");

    private object? UnpickleValue(Func<List<object?>, object?> tensor, Func<List<object?>, object?> storage)
    {
        var functions = NumPyPickle.CreateFunctions();
        foreach (var type in _types.Keys)
            functions[$"torch.{type}"] = _ => type;
        functions["torch._utils._rebuild_tensor_v2"] = tensor;
        functions["torch._utils._rebuild_parameter"] = arguments => arguments[0];
        var entry = _archive.Entries.First(entry => entry.Name == Pickle);
        using var pickle = new MemoryStream(Content(entry, Math.Min(entry.Length, MaxPickle)));
        return PickleReader.Read(_path, pickle, new(functions, storage, Remedy));
    }

    // A checkpoint of a training has it beside the epoch, the optimiser, a loss that may be a tensor, and so on.
    private Dictionary<object, object?> StateDictOf(Dictionary<object, object?> content)
    {
        var parts = content.Where(part => part.Value is Dictionary<object, object?> { Count: > 0 } dictionary
            && dictionary.Values.All(value => value is SafeTensor)).ToArray();
        return parts switch
        {
            _ when content.Values.Any(value => value is SafeTensor { Data.Length: > 1 }) => content,
            [] => content,
            [var only] => (Dictionary<object, object?>)only.Value!,
            _ => throw new InputException(
                $"{_path}: the file contains several state dicts: {string.Join(", ", parts.Select(part => $"'{part.Key}'"))}; save only "
                + $"the one to start from: torch.save(torch.load(path)['{parts[0].Key}'], path)."),
        };
    }

    private SafeTensor Finite(SafeTensor tensor) => _isRaw?.Invoke(tensor.Name) == true ? tensor
        : TensorPrimitives.IsFiniteAll(tensor.Data.Span) ? tensor with { Raw = null }
        : throw new InputException($"{_path}: '{tensor.Name}' contains a value that is infinite or NaN; replace it.");

    // ('storage', type, name of the entry, device, numbers).
    private Numbers Storage(List<object?> place)
    {
        if (place is not ["storage", Func<List<object?>, object?> type, string key, string, long count] || type([]) is not string name)
            throw new FormatException();
        if (_storages.TryGetValue(key, out var known))
            return known;
        var form = _types[name];
        var entry = _archive.Entries.FirstOrDefault(entry => entry.FullName.EndsWith($"/data/{key}", StringComparison.Ordinal));
        if (entry is null || count < 0 || count > Array.MaxLength / form.Size)
            throw new InvalidDataException($"storage '{key}' is missing");
        var (bytes, values) = (Content(entry, count * form.Size), new float[count]);
        form.ToSingles(bytes, values);
        return _storages[key] = new(values, form, _isRaw is null ? null : bytes);
    }

    // Storage, offset, shape, strides, and what only PyTorch needs.
    private SafeTensor Tensor(List<object?> arguments)
    {
        if (arguments is not [Numbers storage, long offset, List<object?> sizes, List<object?> steps, ..] || sizes.Count != steps.Count)
            throw new FormatException();
        long[] shape = [.. sizes.Cast<long>()], strides = [.. steps.Cast<long>()];
        var (length, last, isInOrder) = (1L, offset, true);
        foreach (var (size, stride) in shape.Zip(strides).Reverse())
        {
            if (size < 0 || stride < 0)
                throw new InvalidDataException("a tensor has a negative length");
            isInOrder &= size == 1 || stride == length;
            (length, last) = checked((length * size, last + ((size - 1) * stride)));
        }

        if (offset < 0 || (length > 0 && last >= storage.Values.Length))
            throw new InvalidDataException("a tensor extends beyond its storage");
        if (length > storage.Values.Length)
            throw new InputException($"{_path}: a tensor is a view that repeats its elements; call contiguous() on it before you save it.");
        return new("", shape, length == 0 ? default : isInOrder
            ? storage.Values.AsMemory((int)offset, (int)length)
            : InOrder(storage.Values, (int)offset, shape, strides, (int)length))
        {
            IsInteger = storage.Type.IsInteger,
            Raw = storage.Raw(offset, shape, strides, length),
        };
    }

    // The numbers of a tensor that is stored in another order, such as with channels last.
    private static T[] InOrder<T>(T[] values, long at, long[] shape, long[] strides, int length)
    {
        var (ordered, index) = (new T[length], new long[shape.Length]);
        for (var i = 0; i < length; i++)
        {
            ordered[i] = values[at];
            for (var axis = shape.Length - 1; axis >= 0; axis--)
            {
                at += strides[axis];
                if (++index[axis] < shape[axis])
                    break;
                (at, index[axis]) = (at - (shape[axis] * strides[axis]), 0);
            }
        }

        return ordered;
    }

    // PyTorch compresses nothing, so no entry is longer than the file, whatever it claims.
    private byte[] Content(ZipArchiveEntry entry, long length)
    {
        if (entry.Length != length || entry.CompressedLength != length || length > _fileLength)
            throw new InvalidDataException($"{entry.FullName} has {entry.Length} bytes instead of {length}");
        var content = new byte[length];
        using var stream = entry.Open();
        try
        {
            stream.ReadExactly(content);
            ZipEntries.RequireEnd(stream);
        }
        catch (InvalidDataException) when (entry is { Crc32: 0, CompressionMethod: ZipCompressionMethod.Stored })
        {
            // After torch.serialization.set_crc32_options(False) there are no checksums. The archive objects once all bytes are read.
            // A compressed entry can fail earlier, and would leave zeros in the content.
        }

        return content;
    }

    private sealed record Numbers(float[] Values, TensorType Type, byte[]? Bytes)
    {
        // The bytes of an element are one more axis.
        public RawElements? Raw(long offset, long[] shape, long[] strides, long length) => Bytes is null ? null : new(
            TensorType.ByName.First(type => ReferenceEquals(type.Value, Type)).Key,
            new(() => InOrder(
                Bytes, offset * Type.Size, [.. shape, Type.Size], [.. strides.Select(step => step * Type.Size), 1],
                (int)length * Type.Size)));
    }
}
