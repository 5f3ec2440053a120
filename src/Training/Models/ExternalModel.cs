namespace Starling.Training.Models;

/// <summary>
/// A model that external clients alone compute. A server knows names, shapes and first values of its parameters, which is enough to add up
/// what they send: it runs nobody's code.
/// </summary>
internal static partial class ExternalModel
{
    /// <summary>Where the file's metadata have section <c>model</c> as clients are told it, each line indented by two spaces.</summary>
    public const string Section = "model";

    /// <summary>Where they have what the bits of results depend on beside Starling's own arithmetic.</summary>
    public const string Kernels = "kernels";

    private const int MaxText = 1 << 16;

    public static ModelKind Kind { get; } = new(
        "external",
        "A model that only external clients run. The server knows only its parameters.",
        [Option.File("path", "The file with the names, shapes and initial values of the parameters.", FileFormat.ExternalModel)],
        (o, _) => Read(o.Text("path"), o))
    {
        Traits = [Trait.NoLocalData.Needed],
        HasOwnStart = true,
        HasBuffers = true,
        StaysOnHost = true,
    };

    private static Architecture Read(string path, OptionValues options)
    {
        var tensors = SafeTensorsReader.Read(path);
        if (tensors.Count == 0 || tensors.CountBy(tensor => tensor.Name).Any(name => name.Value > 1))
            throw new InputException($"{path}: the file must contain one uniquely named tensor for each model parameter.");
        var layout = new ParameterLayout();
        foreach (var tensor in tensors)
            layout.Add(tensor.Name, [.. tensor.Shape.Select(size => (int)size)]);
        var section = TextOf(path, Section);
        if (section is not null && !Indented().IsMatch(section))
        {
            throw new InputException(
                $"{path}: the metadata entry '{Section}' is not a valid section of an experiment file; remove the entry, or indent "
                + "each of its lines by two spaces.");
        }

        var model = new Architecture(layout, [.. tensors.Select(StartOf)], "external", () => new ExternalNetwork())
        {
            Dependencies = TextOf(path, Kernels),
            ClientSection = section,
        };
        return ModuleMetadata.AddTo(model, SafeTensorsReader.ReadMetadata(path, ModuleMetadata.Key), path, options);
    }

    private static InitialValues StartOf(SafeTensor tensor) => (_, values) => tensor.Data.Span.CopyTo(values);

    private static string? TextOf(string path, string key) => SafeTensorsReader.ReadMetadata(path, key) is { } text && text.Length > MaxText
        ? throw new InputException($"{path}: the metadata entry '{key}' is longer than {MaxText} characters.")
        : SafeTensorsReader.ReadMetadata(path, key);

    [GeneratedRegex(@"\A(?:  [^\r\n]+\n)+\z", RegexOptions.CultureInvariant)]
    private static partial Regex Indented();
}

/// <summary>Stands where nobody here can compute.</summary>
internal sealed class ExternalNetwork : INetwork
{
    /// <inheritdoc/>
    public int Capacity => 1;

    private static InputException Unknown => new(
        "model.kind: the code of this external model is not available here; join with the plug-in that defines it: "
        + "`starling join net.py …`.");

    /// <inheritdoc/>
    public void Load(Dataset data, ReadOnlySpan<int> rows) => throw Unknown;

    /// <inheritdoc/>
    public void Gradient(Vector x, float scale, bool accumulate, Vector into) => throw Unknown;

    /// <inheritdoc/>
    public void Descend(Vector y, in Step step) => throw Unknown;

    /// <inheritdoc/>
    public void Evaluate(Vector x, Dataset data, ReadOnlySpan<int> rows, SampleResults into, int start) => throw Unknown;
}
