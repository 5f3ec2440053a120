using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Starling.Experiments.Setup;

/// <summary>manifest.json: what ran where, and the hashes that say whether two runs are the same.</summary>
public sealed record Manifest
{
    private static readonly JsonSerializerOptions _reading = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
    };

    /// <summary>Name of the experiment.</summary>
    public required string Name { get; init; }

    /// <summary>The experiment's seed.</summary>
    public required ulong Seed { get; init; }

    /// <summary>running, complete, interrupted or diverged.</summary>
    public required string Status { get; init; }

    /// <summary>Version of Starling.</summary>
    public required string Version { get; init; }

    /// <summary>What the bits of the result depend on beside the experiment.</summary>
    public required KernelSignature KernelSignature { get; init; }

    /// <summary>Whether others than <see cref="KernelSignature"/> have computed a part of the run; written where it is so.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool MixedKernels { get; init; }

    /// <summary>SHA-256, lower-case hexadecimal, of the resolved experiment, data, partition, initial and final parameters.</summary>
    public required ManifestHashes Hashes { get; init; }

    /// <summary>Versions of the packages and the runtime that computed the result.</summary>
    public required IReadOnlyDictionary<string, string> Packages { get; init; }

    /// <summary>The labels that the classes stand for, class 0 first; null where labels are numbers from 0 on, or there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Classes { get; init; }

    /// <summary>
    /// By what <c>data.normalise</c> normalised features, which a model needs again where it is used; null where it did not, or where there
    /// are more than 10,000 columns.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ManifestNormalisation? Normalisation { get; init; }

    /// <summary>What the run promises of differential privacy; null where it hides nobody.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ManifestPrivacy? Privacy { get; init; }

    /// <summary>The user's program that ran it; null: the tool alone did.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ManifestProgram? Program { get; init; }

    /// <summary>Sentences on what a person should know of the result and could do next, what matters most first.</summary>
    public IReadOnlyList<string> Observations { get; init; } = [];

    /// <summary>Rounds finished.</summary>
    public required int Rounds { get; init; }

    /// <summary>Seconds from the first round's start to the last commit.</summary>
    public required double WallSeconds { get; init; }

    /// <summary>Writes the file, whole or not at all.</summary>
    public void Write(string path)
    {
        using var file = new AtomicFile(path);
        ManifestJson.Write(file.Stream, this);
        file.Commit();
    }

    /// <summary>Reads the manifest of a run that has come to its end.</summary>
    /// <exception cref="InputException">There is none, or the run is not complete.</exception>
    public static Manifest ReadComplete(RunFolder folder)
    {
        var manifest = Read(folder.Manifest);
        return manifest.Hashes.Final is not null ? manifest : throw new InputException(
            $"{folder.Path}: this run is {manifest.Status}, not complete; finish it with `starling resume {folder.Path}`.");
    }

    /// <summary>Reads the file.</summary>
    /// <exception cref="InputException">It is missing or no manifest.</exception>
    public static Manifest Read(string path)
    {
        if (RunFolder.Lacks(path))
            throw RunFolder.Lacking(path);
        try
        {
            return Parse(File.ReadAllBytes(path), path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw NoManifest(path, e);
        }
    }

    /// <summary>Reads the file's content.</summary>
    /// <param name="content">The content.</param>
    /// <param name="path">Names it in messages.</param>
    /// <exception cref="InputException">It is no manifest.</exception>
    public static Manifest Parse(ReadOnlySpan<byte> content, string path)
    {
        if (DocumentVersion.IsNewer(content))
            throw new InputException($"{path}: this run was written by a newer version of Starling; upgrade Starling to read it.");
        try
        {
            return JsonSerializer.Deserialize<Manifest>(content, _reading) ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw NoManifest(path, e);
        }
    }

    private static InputException NoManifest(string path, Exception e) =>
        new($"{path}: this is not a valid run manifest: {e.Message} Specify a run directory, such as runs/NAME/ID.");
}

/// <summary>The hashes of a run.</summary>
/// <param name="Experiment">The resolved experiment.</param>
/// <param name="Data">Training and test samples.</param>
/// <param name="Partition">Who holds which sample.</param>
/// <param name="Initial">Initial parameters.</param>
/// <param name="Final">Final parameters, or null before the end: the final hash.</param>
public sealed record ManifestHashes(string Experiment, string Data, string Partition, string Initial, string? Final);

/// <summary>Features less their mean, by their deviation; of images one of both for each channel, else for each column.</summary>
/// <param name="Mean">The means.</param>
/// <param name="Deviation">The standard deviations.</param>
public sealed record ManifestNormalisation(IReadOnlyList<double> Mean, IReadOnlyList<double> Deviation);

/// <summary>The guarantee of a run with differential privacy.</summary>
/// <param name="Hides">client or sample: what may be added or removed.</param>
/// <param name="Epsilon">ε of the finished rounds; null where none is computed, <c>"Infinity"</c> without noise.</param>
/// <param name="Delta">δ, or null where none is given.</param>
/// <param name="Order">The order of the Rényi divergence that shows ε.</param>
/// <param name="Notes">What the guarantee does not cover, and what is assumed.</param>
public sealed record ManifestPrivacy(
    string Hides,
    [property: JsonNumberHandling(JsonNumberHandling.AllowNamedFloatingPointLiterals)] double? Epsilon,
    double? Delta,
    int? Order,
    IReadOnlyList<string> Notes)
{
    /// <summary>
    /// The ε after the last round for which the noise was made, so that the run cannot go on beyond it; null: the noise was given.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double? TargetEpsilon { get; init; }
}

/// <summary>A user's program. Its source, or its assembly, lies in the run's folder <c>inputs</c>.</summary>
/// <param name="Name">Name of the file.</param>
/// <param name="Sha256">What the file hashes to.</param>
/// <param name="States">Names and types of the fields of the algorithm's states.</param>
public sealed record ManifestProgram(string Name, string Sha256, string States);

/// <summary>
/// Writes the file by generated code: what serializers compile when they are first used would take as long as many a short run.
/// </summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower)]
[JsonSerializable(typeof(Manifest))]
internal sealed partial class ManifestJson : JsonSerializerContext
{
    private static readonly JsonWriterOptions _options = new() { Indented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write(Stream to, Manifest manifest)
    {
        using var json = new Utf8JsonWriter(to, _options);
        Default.ManifestSerializeHandler(json, manifest);
    }
}
