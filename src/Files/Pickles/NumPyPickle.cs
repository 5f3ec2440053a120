namespace Starling.Files.Pickles;

/// <summary>Stand-ins for the functions that pickles of NumPy values and of Python's containers call. They only build values.</summary>
internal static class NumPyPickle
{
    /// <summary>Creates the stand-ins for one pickle, by module and name.</summary>
    public static Dictionary<string, Func<List<object?>, object?>> CreateFunctions()
    {
        // A pickle can refer to one long string many times.
        var encoded = new Dictionary<object, byte[]>(ReferenceEqualityComparer.Instance);
        var functions = new Dictionary<string, Func<List<object?>, object?>>
        {
            ["collections.OrderedDict"] = _ => new Dictionary<object, object?>(),
            ["collections.defaultdict"] = _ => new Dictionary<object, object?>(),
            ["numpy.dtype"] = arguments => new PickledType(Require<string>(arguments[0])),
            ["numpy.ndarray"] = _ => throw new FormatException(),
            ["_codecs.encode"] = arguments => Encode(Require<string>(arguments[0])),
        };
        foreach (var module in (string[])["builtins", "__builtin__"])
        {
            functions[$"{module}.bytes"] = _ => Array.Empty<byte>();
            functions[$"{module}.list"] = functions[$"{module}.set"] = arguments => Require<List<object?>>(arguments[0]);
        }

        foreach (var module in (string[])["numpy.core", "numpy._core"])
        {
            functions[$"{module}.multiarray._reconstruct"] = _ => new PickledArray();
            functions[$"{module}.multiarray.scalar"] = CreateScalar;
            functions[$"{module}.numeric._frombuffer"] = arguments => arguments is [var data, var type, var shape, "C" or "F"]
                ? new PickledArray().SetState([1L, shape, type, arguments[3] is "F", data])
                : throw new FormatException();
        }

        return functions;

        byte[] Encode(string text) => encoded.GetValueOrDefault(text) ?? (encoded[text] = Encoding.Latin1.GetBytes(text));
    }

    /// <summary>Reads the object that <c>numpy.save</c> pickled into an NPY file. Returns null if the file has an ordinary array.</summary>
    /// <exception cref="InputException">The file is damaged, or holds an unsupported object.</exception>
    public static object? ReadNpy(string where, byte[] content)
    {
        // The header's text follows ten bytes of magic, version and length, and ends with a line break.
        const int prefix = 10;
        var start = content.Length > prefix ? Array.IndexOf(content, (byte)'\n', prefix) + 1 : 0;
        if (content.AsSpan(0, start).IndexOf("'|O'"u8) < 0)
            return null;
        using var pickle = new MemoryStream(content, start, content.Length - start);
        var value = InputFile.Guard(where, () => PickleReader.Read(where, pickle, PickleObjects.CreateDefault()));
        return value is PickledArray { Shape: [], IsReadable: true } wrapper ? wrapper.GetValue(0) : value;
    }

    private static object? CreateScalar(List<object?> arguments)
    {
        var scalar = new PickledArray().SetState([1L, new List<object?>(), arguments[0], false, arguments[1]]);
        return scalar.IsReadable ? scalar.GetValue(0) : scalar;
    }

    private static T Require<T>(object? value)
        where T : class => value as T ?? throw new FormatException();
}
