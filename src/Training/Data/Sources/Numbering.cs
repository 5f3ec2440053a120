namespace Starling.Training.Data.Sources;

/// <summary>
/// Different names numbered from 0: ascending by value where all are numbers, else by their characters' codes. Names that look the same are
/// one.
/// </summary>
internal sealed class Numbering
{
    private const int Shown = 10;
    private readonly string[] _names;

    // Every spelling that was met.
    private readonly Dictionary<string, int> _numbers;

    private readonly bool _asStored;

    private Numbering(IReadOnlyDictionary<string, string> spellings, IEnumerable<string> ordered, bool asStored)
    {
        (_names, _asStored) = ([.. ordered], asStored);
        var numbers = _names.Index().ToDictionary(pair => pair.Item, pair => pair.Index, StringComparer.Ordinal);
        _numbers = new(numbers, StringComparer.Ordinal);
        foreach (var (spelling, name) in spellings)
            _numbers[spelling] = numbers[name];
    }

    /// <summary>The names, in the order of their numbers.</summary>
    public IReadOnlyList<string> Names => _names;

    /// <summary>How many there are.</summary>
    public int Count => _names.Length;

    /// <summary>Numbers the different names among these: by value where all are numbers.</summary>
    /// <param name="names">The names.</param>
    /// <param name="asStored">Whether names that look the same are several, as a stored run may require.</param>
    /// <param name="inNumericOrder">Whether other names are sorted by the numbers in them.</param>
    public static Numbering OfNames(IEnumerable<string> names, bool asStored, bool inNumericOrder = false)
    {
        var spellings = SpellingsOf(names, asStored);
        string[] distinct = [.. spellings.Values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        if (distinct.All(name => Value(name) is not null))
            return new(spellings, distinct.OrderBy(Value), asStored);
        return new(spellings, inNumericOrder ? Files.Inputs.Names.InNumericOrder(distinct) : distinct, asStored);
    }

    /// <summary>Numbers the different texts among these by their characters; see <see cref="OfNames"/>.</summary>
    public static Numbering OfTexts(IEnumerable<string> texts, bool asStored)
    {
        var spellings = SpellingsOf(texts, asStored);
        return new(spellings, spellings.Values.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal), asStored);
    }

    /// <summary>Whether a name was among them.</summary>
    public bool Has(string name) => Find(name) is not null;

    /// <summary>The number of a name.</summary>
    public int At(string name) => Find(name) ?? throw new KeyNotFoundException(name);

    /// <summary>Which name has which number, for a person: all of few, the first and the last of many.</summary>
    /// <param name="what">What is numbered, such as <c>class</c>.</param>
    public string Describe(string what) => Enumerate(what) + (Files.Inputs.Names.FindAlike(_names) is var (first, second)
        ? $"; {first} and {second} look alike but are treated as different"
        : "");

    private string Enumerate(string what) => Count <= Shown
        ? string.Join(", ", _names.Select((name, number) => $"{name} is {what} {number}"))
        : $"{_names[0]} is {what} 0, {_names[1]} is {what} 1, ..., {_names[^1]} is {what} {Count - 1}";

    // Another spelling may be that of test samples.
    private int? Find(string name) =>
        _numbers.TryGetValue(name, out var number)
        || (!_asStored && _numbers.TryGetValue(Files.Inputs.Names.Composed(name), out number)) ? number : null;

    private static Dictionary<string, string> SpellingsOf(IEnumerable<string> names, bool asStored) => names
        .Distinct(StringComparer.Ordinal)
        .ToDictionary(name => name, name => asStored ? name : Files.Inputs.Names.Composed(name), StringComparer.Ordinal);

    private static double? Value(string name) =>
        double.TryParse(name, NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && double.IsFinite(value) ? value : null;
}
