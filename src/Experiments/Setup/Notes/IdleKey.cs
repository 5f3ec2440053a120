namespace Starling.Experiments.Setup.Notes;

/// <summary>A key that is accepted, but that cannot do its job in this run.</summary>
/// <param name="Key">The dotted key.</param>
/// <param name="Cause">The reason, followed by a remedy if there is one.</param>
internal sealed record IdleKey(string Key, string Cause)
{
    /// <summary>The usual <see cref="Outcome"/>: the result is the same without the key.</summary>
    public const string NoEffect = "has no effect";

    /// <summary>What happens instead of the intended effect.</summary>
    public string Outcome { get; init; } = NoEffect;

    public string Severity { get; init; } = Severities.Warning;

    public string Topic { get; init; } = Topics.NoEffect;

    public string Text => $"{Key}: {Outcome}, because {Cause}";

    /// <summary>Whether it matters to those who read the result. Keys that only observe or serve a run do not.</summary>
    public bool IsStored => Key.Split('.')[0] is not ("evaluation" or "output" or "federation");

    public RunFinding ToFinding() => new(IsStored ? Severity : Severities.Note, Topic, Text);
}
