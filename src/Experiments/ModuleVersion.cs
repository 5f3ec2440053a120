using System.Text.Json.Serialization;

namespace Starling.Experiments;

/// <summary>What a run records about one Python module of the user's.</summary>
/// <param name="Sha256">The hash of its content. For a notebook, a digest stands for the definitions.</param>
[JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
internal sealed partial record ModuleVersion(string Sha256)
{
    /// <summary>The hash without the body of its <see cref="MainBlock"/>, or null if it has none.</summary>
    public string? Sha256WithoutMain { get; init; }

    /// <summary>Whether it names the environment, through which a main block can reach the workers.</summary>
    public bool NamesEnvironment { get; init; }

    /// <summary>Where it was found; see <see cref="ImportedFiles"/>. Null if the run does not record it.</summary>
    public string? Place { get; init; }

    public static ModuleVersion From(byte[] content)
    {
        var code = NotebookFile.StripDefinitions(content);

        // Latin-1 keeps every byte, whatever the file's encoding is.
        var text = Encoding.Latin1.GetString(code);
        return new(ComputeHash(code))
        {
            Sha256WithoutMain = MainBlock.Remove(text) is { } rest ? ComputeHash(Encoding.Latin1.GetBytes(rest)) : null,
            NamesEnvironment = EnvironmentNames().IsMatch(text),
        };
    }

    private static string ComputeHash(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    [GeneratedRegex(@"\b(environb?|getenvb?|putenv|load_dotenv)\b")]
    private static partial Regex EnvironmentNames();
}
