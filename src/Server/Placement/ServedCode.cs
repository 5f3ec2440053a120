using Starling.Experiments.Inputs;

namespace Starling.Server.Placement;

/// <summary>The plug-ins that a silo can run.</summary>
/// <param name="CodeHash">The hash of the plug-in that it was started with, or null.</param>
/// <param name="EarlierHash">The hash by which a submission without a plug-in's name identifies that plug-in.</param>
/// <param name="AcceptsCode">Whether it imports submitted code.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.ServedCode")]
internal sealed record ServedCode(
    [property: Id(0)] string? CodeHash, [property: Id(1)] string? EarlierHash, [property: Id(2)] bool AcceptsCode)
{
    /// <summary>The version of each of the user's assemblies. Null if there are none.</summary>
    [Id(3)]
    public Dictionary<string, string>? Assemblies { get; init; }

    /// <summary>The experiments that the silo has failed to load, because its program lacks one of their components.</summary>
    [Id(4)]
    public string[]? Unloadable { get; init; }

    public static ServedCode From(Catalogue served) => new(served.Program?.CodeHash, served.Program?.Sha256, served.CodeLoader is not null)
    {
        Assemblies = UserAssemblies.ListVersions(served)?.ToDictionary(),
    };

    /// <summary>Whether the silo is known to have an experiment's code. If its name is not recorded, only loading it can tell.</summary>
    public bool CanRun(Submission submission) =>
        submission.Program is null || IsServed(submission) || (submission.ProgramArchive is not null && AcceptsCode);

    /// <summary>Like <see cref="CanRun(Submission)"/>, but also false once loading has shown that a component is missing.</summary>
    public bool CanRun(string id, Submission submission) => CanRun(submission) && Unloadable?.Contains(id) != true;

    /// <summary>Whether only loading can tell. The silo may have the components in another build, or under another assembly name.</summary>
    /// <remarks>It is false with external clients, because such an experiment takes no place in the queue.</remarks>
    public bool MayLackComponents(Submission submission) => submission is { Program: null, ExternalClients: 0, Assemblies: { } expected }
        && expected.Any(assembly => Assemblies?.GetValueOrDefault(assembly.Key) != assembly.Value);

    /// <summary>Whether an experiment uses the plug-in that the silo was started with.</summary>
    public bool IsServed(Submission submission) => submission.Program == (submission.ProgramName is null ? EarlierHash : CodeHash);
}
