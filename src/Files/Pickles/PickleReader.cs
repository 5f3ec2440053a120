using System.Numerics;
using System.Text.Unicode;

namespace Starling.Files.Pickles;

/// <summary>
/// Reads what Python's pickle.dump wrote, as far as it is values: numbers, texts, bytes, lists, tuples and dictionaries. A pickle is a
/// program; this reader knows only the instructions that build values, and refuses all others with the name of the object they ask for.
/// A caller may know objects of a few names, which it makes itself.
/// </summary>
/// <remarks>
/// Values are long, double, bool, string, byte[], List&lt;object?&gt; (tuples and sets too), Dictionary&lt;object, object?&gt;,
/// <see cref="PickledArray"/> or null.
/// </remarks>
internal sealed partial class PickleReader
{
    /// <summary>The size of the largest pickle.</summary>
    public const int MaxBytes = 1 << 30;

    private const int MaxProtocol = 5, MaxDepth = 100, MaxValues = 1 << 26;

    private readonly string _path;
    private readonly PickleObjects _objects;
    private readonly BinaryReader _bytes;
    private readonly List<object?> _stack = [];
    private readonly Stack<int> _marks = new();
    private readonly Dictionary<int, object?> _memo = [];
    private int _values;

    private PickleReader(string path, Stream stream, PickleObjects objects) =>
        (_path, _bytes, _objects) = (path, new BinaryReader(stream), objects);

    private long Left => _bytes.BaseStream.Length - _bytes.BaseStream.Position;

    /// <summary>Reads a file with one value.</summary>
    /// <exception cref="InputException">It is missing or damaged, or holds an object that is no value.</exception>
    public static object? Read(string path) =>
        InputFile.Read(path, file => Read(path, new BufferedStream(file, 1 << 16), PickleObjects.CreateDefault()));

    /// <summary>Reads a pickle that may hold some objects.</summary>
    /// <param name="path">What messages call it.</param>
    /// <param name="stream">The pickle; it can tell its length.</param>
    /// <param name="objects">The objects.</param>
    /// <exception cref="InputException">It holds another object.</exception>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    internal static object? Read(string path, Stream stream, PickleObjects objects)
    {
        try
        {
            return new PickleReader(path, stream, objects).Run();
        }
        catch (Exception e) when (
            e is FormatException or InvalidCastException or ArgumentException or KeyNotFoundException or OverflowException)
        {
            throw new InvalidDataException("it is not a pickle of numbers, strings, lists and dictionaries");
        }
    }

    private object? Run()
    {
        if (Left > MaxBytes)
            throw RejectSize($"{MaxBytes >> 20} MiB");
        while (true)
        {
            if (_marks.Count > MaxDepth)
                throw RejectSize($"{MaxDepth} levels of nesting");
            if (_memo.Count > MaxValues || _values > MaxValues)
                throw RejectSize($"{MaxValues} values");
            var code = _bytes.ReadByte();
            if (code == '.')
                return _stack.Count == 1 ? _stack[0] : throw new FormatException();
            if (!Structure(code) && !Memory(code))
                Push(Value(code));
        }
    }

    // Instructions that push a value which stands in the file.
    private object? Value(byte code) => code switch
    {
        (byte)'N' => null,
        0x88 => true,
        0x89 => false,
        (byte)'J' => (long)_bytes.ReadInt32(),
        (byte)'K' => (long)_bytes.ReadByte(),
        (byte)'M' => (long)_bytes.ReadUInt16(),
        0x8a => Long(_bytes.ReadByte()),
        0x8b => Long(_bytes.ReadInt32()),
        (byte)'I' => Line() switch { "00" => false, "01" => true, var text => long.Parse(text, CultureInfo.InvariantCulture) },
        (byte)'L' => long.Parse(Line().TrimEnd('L'), CultureInfo.InvariantCulture),
        (byte)'F' => double.Parse(Line(), CultureInfo.InvariantCulture),
        (byte)'G' => BinaryPrimitives.ReadDoubleBigEndian(Bytes(sizeof(double))),
        (byte)'U' => ReadPython2String(_bytes.ReadByte()),
        (byte)'T' => ReadPython2String(_bytes.ReadUInt32()),
        0x8c => Text(_bytes.ReadByte()),
        (byte)'X' => Text(_bytes.ReadUInt32()),
        0x8d => Text(_bytes.ReadInt64()),
        (byte)'V' => Unescaped().Replace(Line(), letter => char.ConvertFromUtf32(Convert.ToInt32(letter.Value[2..], 16))),
        (byte)'C' => Bytes(_bytes.ReadByte()),
        (byte)'B' => Bytes(_bytes.ReadUInt32()),
        0x8e or 0x96 => Bytes(_bytes.ReadInt64()),
        (byte)']' or (byte)')' or 0x8f => new List<object?>(),
        (byte)'}' => new Dictionary<object, object?>(),
        (byte)'c' => Function($"{Line()}.{Line()}"),
        0x93 => Member(Pop()),
        (byte)'R' => Call(Pop() as List<object?> ?? throw new FormatException()),
        (byte)'Q' when _objects.Stored is { } stored => stored((List<object?>)Pop()!),
        _ => throw Rejected($"instruction 0x{code:x2}"),
    };

    // Instructions that put values together.
    private bool Structure(byte code)
    {
        switch (code)
        {
            case 0x80 when _bytes.ReadByte() is var protocol:
                return protocol <= MaxProtocol ? true : throw Rejected($"protocol {protocol}");
            case 0x95:
                _bytes.ReadInt64();
                return true;
            case (byte)'(':
                _marks.Push(_stack.Count);
                return true;
            case (byte)'a':
                var item = Pop();
                Top<List<object?>>().Add(item);
                return true;
            case (byte)'e' or 0x90:
                var items = PopMark();
                Top<List<object?>>().AddRange(items);
                return true;
            case (byte)'l' or (byte)'t' or 0x91:
                Push(PopMark());
                return true;
            case (byte)'s':
                var (value, key) = (Pop(), Pop());
                Top<Dictionary<object, object?>>()[key!] = value;
                return true;
            case (byte)'u':
                Fill(PopMark(), Top<Dictionary<object, object?>>);
                return true;
            case (byte)'d':
                var pairs = PopMark();
                Push(new Dictionary<object, object?>());
                Fill(pairs, Top<Dictionary<object, object?>>);
                return true;
            case (byte)'b':
                SetState(Pop());
                return true;
            case 0x85 or 0x86 or 0x87:
                var count = code - 0x84;
                var tuple = _stack.GetRange(_stack.Count - count, count);
                _stack.RemoveRange(_stack.Count - count, count);
                Push(tuple);
                return true;
            default:
                return false;
        }
    }

    // Instructions about values that appear more than once.
    private bool Memory(byte code)
    {
        switch (code)
        {
            case 0x94:
                _memo[_memo.Count] = _stack[^1];
                return true;
            case (byte)'q':
                _memo[_bytes.ReadByte()] = _stack[^1];
                return true;
            case (byte)'r':
                _memo[_bytes.ReadInt32()] = _stack[^1];
                return true;
            case (byte)'p':
                _memo[int.Parse(Line(), CultureInfo.InvariantCulture)] = _stack[^1];
                return true;
            case (byte)'h':
                Push(_memo[_bytes.ReadByte()]);
                return true;
            case (byte)'j':
                Push(_memo[_bytes.ReadInt32()]);
                return true;
            case (byte)'g':
                Push(_memo[int.Parse(Line(), CultureInfo.InvariantCulture)]);
                return true;
            default:
                return false;
        }
    }

    private static void Fill(List<object?> pairs, Func<Dictionary<object, object?>> into)
    {
        for (var i = 0; i < pairs.Count; i += 2)
            into()[pairs[i]!] = pairs[i + 1];
    }

    // The state of an ordered dictionary is its attributes, which nothing reads.
    private void SetState(object? state)
    {
        if (_stack[^1] is PickledArray array && state is List<object?> content)
            array.SetState(content);
        else if (_stack[^1] is PickledType type && state is List<object?> description)
            type.SetState(description);
        else if (_stack[^1] is not Dictionary<object, object?>)
            throw new FormatException();
    }

    private void Push(object? value)
    {
        _values++;
        _stack.Add(value);
    }

    private object? Pop()
    {
        var value = _stack[^1];
        _stack.RemoveAt(_stack.Count - 1);
        return value;
    }

    private T Top<T>()
        where T : class => _stack[^1] as T ?? throw new FormatException();

    private List<object?> PopMark()
    {
        var start = _marks.TryPop(out var mark) && mark <= _stack.Count ? mark : throw new FormatException();
        var items = _stack.GetRange(start, _stack.Count - start);
        _stack.RemoveRange(start, _stack.Count - start);
        return items;
    }

    [GeneratedRegex(@"\\u[0-9a-f]{4}|\\U[0-9a-f]{8}")]
    private static partial Regex Unescaped();

    private string Line()
    {
        var text = new StringBuilder();
        for (var letter = _bytes.ReadByte(); letter != '\n'; letter = _bytes.ReadByte())
            text.Append((char)letter);
        return text.ToString();
    }

    private byte[] Bytes(long length) => length >= 0 && length <= Left ? _bytes.ReadBytes((int)length) : throw new EndOfStreamException();

    private string Text(long length) => Encoding.UTF8.GetString(Bytes(length));

    // Python 2 has one type for text and bytes.
    private object ReadPython2String(long length)
    {
        var bytes = Bytes(length);
        return Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : bytes;
    }

    private long Long(int length) => (long)new BigInteger(Bytes(length));

    private object Member(object? name) => Function($"{Pop()}.{name}");

    private object? Call(List<object?> arguments) =>
        Pop() is Func<List<object?>, object?> function ? function(arguments) : throw new FormatException();

    private object Function(string name) => _objects.Functions.GetValueOrDefault(name) ?? throw Rejected(name);

    private InputException RejectSize(string limit) => new($"{_path}: the pickle exceeds {limit}; save only the values that are needed.");

    private InputException Rejected(string what) => new($"{_path}: the pickle contains {what}, but only {_objects.Remedy}.");
}

/// <summary>The objects that a pickle may hold beside values. Their code is the caller's; nothing of the pickle is run.</summary>
/// <param name="Functions">By module and name: makes an object from its arguments.</param>
/// <param name="Stored">Finds what the pickle says lies elsewhere; null: nothing may.</param>
/// <param name="Remedy">What is read, and what to do about others.</param>
internal sealed record PickleObjects(
    IReadOnlyDictionary<string, Func<List<object?>, object?>> Functions, Func<List<object?>, object?>? Stored, string Remedy)
{
    /// <summary>Allows NumPy's scalars and arrays, and Python's containers.</summary>
    public static PickleObjects CreateDefault() => new(
        NumPyPickle.CreateFunctions(), null,
        "numbers, strings, lists and dictionaries are supported, as well as NumPy arrays; convert it to these before you save it");
}
