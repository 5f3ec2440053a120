namespace Starling.Files.Parquet;

/// <summary>
/// Walks through a structure in Thrift's compact protocol, in which Parquet describes files and pages, and takes the numbers out of it.
/// </summary>
internal ref struct ThriftNumbers
{
    private const int MaxDepth = 32;
    private readonly Dictionary<(int Outer, int Field), long> _numbers = [];
    private ReadOnlySpan<byte> _rest;
    private int _outer;
    private long _number;

    private ThriftNumbers(ReadOnlySpan<byte> text) => _rest = text;

    /// <summary>Reads a structure, and leaves what follows it.</summary>
    /// <returns>
    /// The numbers of the structure (outer field 0) and of the structures in it, true as 1 and false as 0; null where it has no end.
    /// </returns>
    public static IReadOnlyDictionary<(int Outer, int Field), long>? Read(ref ReadOnlySpan<byte> text)
    {
        var walk = new ThriftNumbers(text);
        if (!walk.SkipFields(MaxDepth))
            return null;
        text = walk._rest;
        return walk._numbers;
    }

    // Types: 1 and 2 are true and false, 3 to 6 whole numbers, 7 a double, 8 bytes, 9 and 10 lists, 12 a structure, 13 an id.
    private bool Skip(int type, int depth)
    {
        switch (type)
        {
            case 1 or 2:
                _number = 2 - type;
                return true;
            case 3:
                return Skip(1);
            case 4 or 5 or 6:
                return Number(out _number);
            case 7:
                return Skip(8);
            case 8:
                return Unsigned(out var length) && Skip(length);
            case 9 or 10:
                return depth > 0 && SkipList(depth - 1);
            case 12:
                return depth > 0 && SkipFields(depth - 1);
            case 13:
                return Skip(16);
            default:
                return false;
        }
    }

    private bool SkipFields(int depth)
    {
        var id = 0L;
        while (Next(out var field))
        {
            if (field == 0)
                return true;
            id += field >> 4;
            if (field < 16 && !Number(out id))
                return false;
            if (depth == MaxDepth)
                _outer = (int)id;
            if (!Skip(field & 15, depth))
                return false;
            if ((field & 15) <= 6 && depth >= MaxDepth - 1)
                _numbers[(depth == MaxDepth ? 0 : _outer, (int)id)] = _number;
        }

        return false;
    }

    // In a list, true and false take a byte each.
    private bool SkipList(int depth)
    {
        if (!Next(out var head))
            return false;
        var (count, type) = ((ulong)(head >> 4), head & 15);
        if (count == 15 && !Unsigned(out count))
            return false;
        for (; count > 0; count--)
        {
            if (!(type is 1 or 2 ? Skip(1) : Skip(type, depth)))
                return false;
        }

        return true;
    }

    private bool Next(out int value)
    {
        value = _rest.IsEmpty ? 0 : _rest[0];
        return Skip(1);
    }

    private bool Skip(ulong bytes)
    {
        if (bytes > (ulong)_rest.Length)
            return false;
        _rest = _rest[(int)bytes..];
        return true;
    }

    // Small numbers of both signs are small here.
    private bool Number(out long number)
    {
        var isThere = Unsigned(out var folded);
        number = (long)(folded >> 1) ^ -(long)(folded & 1);
        return isThere;
    }

    private bool Unsigned(out ulong number)
    {
        number = 0;
        for (var shift = 0; shift < 64 && Next(out var part); shift += 7)
        {
            number |= (ulong)(part & 127) << shift;
            if (part < 128)
                return true;
        }

        return false;
    }
}
