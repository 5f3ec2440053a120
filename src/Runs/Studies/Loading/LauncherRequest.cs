using System.Text.Json;

namespace Starling.Runs.Studies.Loading;

/// <summary>An arm that Python gives as a file. The package has no YAML parser, so it cannot add the study's keys itself.</summary>
/// <param name="Sets">Like <c>--set</c>, for this file only.</param>
/// <param name="Tune">Like <c>--tune</c>, for this file only.</param>
internal sealed record LauncherArm(string Name, string[] Sets, string[] Tune);

/// <summary>The value of the hidden option <c>--launcher</c>: what <c>starling.study</c> needs beyond the command line.</summary>
/// <param name="Files">The arms that are the user's files, by path.</param>
/// <param name="ReportsRounds">Whether each round is an event.</param>
internal sealed record LauncherRequest(IReadOnlyDictionary<string, LauncherArm> Files, bool ReportsRounds)
{
    private static readonly JsonSerializerOptions _options = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static LauncherRequest? Parse(string? json)
    {
        try
        {
            return json is null ? null : JsonSerializer.Deserialize<LauncherRequest>(json, _options);
        }
        catch (JsonException)
        {
            throw new InputException("--launcher: this option is for the Python package; install the version that matches this engine.");
        }
    }
}
