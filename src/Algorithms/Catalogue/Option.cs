using System.Globalization;

namespace Starling.Algorithms.Catalogue;

/// <summary>What the value of an option may be, and as what type it is kept.</summary>
public enum OptionKind
{
    /// <summary>A text that matches <see cref="Option.Pattern"/>: string.</summary>
    Text,

    /// <summary>A real number within the option's range: double.</summary>
    Number,

    /// <summary>A whole number within the option's range: int.</summary>
    Integer,

    /// <summary>A whole number from 0 to 2⁶⁴ − 1: ulong.</summary>
    Seed,

    /// <summary>true or false: bool.</summary>
    Boolean,

    /// <summary>One of <see cref="Option.Words"/>: string.</summary>
    Word,

    /// <summary>One of <see cref="Option.Words"/>, or a mapping <c>{ path: file.npz }</c>: <see cref="Catalogue.WordOrFile"/>.</summary>
    WordOrFile,

    /// <summary>A file that exists: string, its full path.</summary>
    File,

    /// <summary>A folder, which need not exist: string, its full path.</summary>
    NewFolder,

    /// <summary>An amount of memory such as 8GB: long, bytes.</summary>
    Size,

    /// <summary>A length of time such as 5ms, whose nanoseconds lie within the option's range: <see cref="Catalogue.Duration"/>.</summary>
    Duration,

    /// <summary>A speed of transmission such as 10Mbit: <see cref="BitRate"/>.</summary>
    BitRate,

    /// <summary>A list of real numbers, each within the option's range: <see cref="ValueList{T}"/> of double.</summary>
    Numbers,

    /// <summary>A list of whole numbers, each within the option's range: <see cref="ValueList{T}"/> of int.</summary>
    Integers,

    /// <summary>A list of <see cref="Option.Words"/>, or of any texts where there are none: <see cref="ValueList{T}"/> of string.</summary>
    Words,

    /// <summary>A mapping with the keys of <see cref="Option.Section"/>: <see cref="OptionValues"/>.</summary>
    Section,

    /// <summary>A list of such mappings: <see cref="ValueList{T}"/> of <see cref="OptionValues"/>.</summary>
    Sections,

    /// <summary>
    /// Tensors of the model: a number of last layers from 1 on, int; a name in which * is any characters, string; or a list of such names,
    /// <see cref="ValueList{T}"/> of string.
    /// </summary>
    Tensors,
}

/// <summary>
/// One key of the experiment file. Reader, messages, resolved file, JSON schema and help all follow it, so that a range or a default is
/// stated here and nowhere else.
/// </summary>
/// <param name="Name">The key, snake_case.</param>
/// <param name="Kind">What its value may be.</param>
/// <param name="Summary">One sentence, with the paper's symbol where there is one.</param>
public sealed record Option(string Name, OptionKind Kind, string Summary)
{
    /// <summary>
    /// The value where the key is not given, of the type that <see cref="Kind"/> says; null: none. A word or file has its word here.
    /// </summary>
    public object? Default { get; init; }

    /// <summary>How the default reads where it is not a constant, for example <c>min(0.1, k/d)</c>.</summary>
    public string? DefaultText { get; init; }

    /// <summary>A value as in the experiment file, for an option without a default that examples must give; else null.</summary>
    public string? Example { get; init; }

    /// <summary>
    /// <see cref="Example"/>, or for an option that must be given a value that it allows; null where only the user can tell one.
    /// </summary>
    internal string? Sample => Example ?? (!Required ? null : Kind switch
    {
        OptionKind.Number => Middle().ToString(CultureInfo.InvariantCulture),
        OptionKind.Integer => Math.Floor(Middle()).ToString(CultureInfo.InvariantCulture),
        OptionKind.Seed => "1",
        OptionKind.Boolean => "true",
        OptionKind.Word => Words[0],
        OptionKind.Duration => "1s",
        OptionKind.BitRate => "1Mbit",
        _ => null,
    });

    /// <summary>Whether the key must be given. The default is false.</summary>
    public bool Required { get; init; }

    /// <summary>
    /// Whether null is a value of its own (for example: no cut-off) and not the same as leaving the key out. The default is false.
    /// </summary>
    public bool Nullable { get; init; }

    /// <summary>
    /// Whether the key is younger than the section that it stands in: where it has its default, the resolved file leaves it out, so that
    /// older files keep their hash, and older clients read what they are sent.
    /// </summary>
    public bool IsLater { get; init; }

    /// <summary>Smallest number allowed. The default is no bound.</summary>
    public double Min { get; init; } = double.NegativeInfinity;

    /// <summary>Largest number allowed. The default is no bound.</summary>
    public double Max { get; init; } = double.PositiveInfinity;

    /// <summary>Whether <see cref="Min"/> itself is refused.</summary>
    public bool MinExclusive { get; init; }

    /// <summary>Whether <see cref="Max"/> itself is refused.</summary>
    public bool MaxExclusive { get; init; }

    /// <summary>
    /// The words allowed, of <see cref="OptionKind.Word"/>, <see cref="OptionKind.Words"/> and <see cref="OptionKind.WordOrFile"/>.
    /// Of <see cref="OptionKind.File"/>: names of public files, which stay words where no file or folder is called so.
    /// </summary>
    public IReadOnlyList<string> Words { get; init; } = [];

    /// <summary>
    /// The word that asks the problem's <see cref="Contracts.Survey"/>, and so for the data of all clients; null for none.
    /// </summary>
    public string? Surveying { get; init; }

    /// <summary>A word beside the numbers, such as <c>auto</c>; it is read as null, and null is written as it.</summary>
    public string? NullWord { get; init; }

    /// <summary>A regular expression that a text must match.</summary>
    public string? Pattern { get; init; }

    /// <summary><see cref="Pattern"/> in words.</summary>
    public string? PatternText { get; init; }

    /// <summary>What the file holds, of <see cref="OptionKind.File"/> and <see cref="OptionKind.WordOrFile"/>.</summary>
    public FileFormat? Format { get; init; }

    /// <summary>
    /// Whether a folder may stand in place of the file, of <see cref="OptionKind.File"/>; a run keeps it as a zip archive, which the key
    /// takes, too.
    /// </summary>
    public bool TakesFolder { get; init; }

    /// <summary>
    /// Whether <c>{ run: runs/NAME/ID }</c> may stand for the final parameters of a run, of <see cref="OptionKind.WordOrFile"/>.
    /// </summary>
    public bool TakesRun { get; init; }

    /// <summary>
    /// Whether <c>true</c> may stand for a mapping without keys, and <c>false</c> for null, of <see cref="OptionKind.Section"/>. The
    /// default is false.
    /// </summary>
    public bool TakesTrue { get; init; }

    /// <summary>
    /// The keys of an <see cref="OptionKind.Section"/>, or of each of <see cref="OptionKind.Sections"/>; null for <c>partition</c>, whose
    /// kinds the catalogue says.
    /// </summary>
    public SectionSpec? Section { get; init; }

    /// <summary>A real number above 0, which must be given where there is no default.</summary>
    public static Option Positive(string name, double? value, string summary) =>
        Number(name, value, summary) with { Min = 0, MinExclusive = true };

    /// <summary>A real number from 0 on.</summary>
    public static Option NonNegative(string name, double? value, string summary) => Number(name, value, summary) with { Min = 0 };

    /// <summary>A real number from 0 to 1.</summary>
    public static Option Fraction(string name, double? value, string summary) => Number(name, value, summary) with { Min = 0, Max = 1 };

    /// <summary>A real number from 0 to below 1.</summary>
    public static Option Decay(string name, double value, string summary) => Fraction(name, value, summary) with { MaxExclusive = true };

    /// <summary>A whole number from <paramref name="min"/> on, which must be given where there is no default.</summary>
    public static Option Count(string name, int? value, string summary, int min = 1) =>
        new(name, OptionKind.Integer, summary) { Default = value, Required = value is null, Min = min };

    /// <summary>A length of time from 0 on, which must be given where there is no default.</summary>
    public static Option Time(string name, Duration? value, string summary) =>
        new(name, OptionKind.Duration, summary) { Default = value, Required = value is null, Min = 0 };

    /// <summary>A speed of transmission that must be given.</summary>
    public static Option Speed(string name, string summary) =>
        new(name, OptionKind.BitRate, summary) { Required = true, Min = 1, Max = 1L << 62 };

    /// <summary>true or false.</summary>
    public static Option Flag(string name, bool value, string summary) => new(name, OptionKind.Boolean, summary) { Default = value };

    /// <summary>One of a few words.</summary>
    public static Option Choice(string name, string value, string summary, params IReadOnlyList<string> words) =>
        new(name, OptionKind.Word, summary) { Default = value, Words = words };

    /// <summary>A file that must be given.</summary>
    public static Option File(string name, string summary, FileFormat format) =>
        new(name, OptionKind.File, summary) { Required = true, Format = format };

    /// <summary>Option <c>server_learning_rate</c>.</summary>
    public static Option ServerRate(double value) => Positive("server_learning_rate", value, "Server learning rate η_g.");

    /// <summary>Option <c>weighting</c>, read as <see cref="Federated.Weighting"/>.</summary>
    public static Option Weighting(string value) => Choice(
        "weighting", value, "How a participant's update is weighted, p_i.", "samples", "uniform", "uniform_all", "inverse_probability");

    /// <summary>Option <c>rho</c> of sharpness-aware steps.</summary>
    public static Option Rho(double value) => NonNegative("rho", value, "Radius ρ of the perturbation.");

    /// <summary>Whether a number lies in the option's range. A whole number also fits an int.</summary>
    public bool Allows(double number)
    {
        var above = MinExclusive ? number > Min : number >= Min;
        var below = MaxExclusive ? number < Max : number <= Max;
        var fits = Kind is not (OptionKind.Integer or OptionKind.Integers) || Math.Abs(number) <= int.MaxValue;
        return double.IsFinite(number) && above && below && fits;
    }

    /// <summary>Whether a value lies in the option's range, where it is a number, a length of time or a speed; others have none.</summary>
    public bool AllowsValue(object value) => value switch
    {
        int or long or double => Allows(Convert.ToDouble(value)),
        Duration time => Allows(time.Nanoseconds),
        Catalogue.BitRate speed => Allows(speed.BitsPerSecond),
        _ => true,
    };

    private double Middle() => (double.IsFinite(Min), double.IsFinite(Max)) switch
    {
        (true, true) => (Min + Max) / 2,
        (true, false) => Min + 1,
        (false, true) => Max - 1,
        _ => 1,
    };

    private static Option Number(string name, double? value, string summary) =>
        new(name, OptionKind.Number, summary) { Default = value, Required = value is null };
}
