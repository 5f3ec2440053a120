using Starling.Protos.V1;
using Proto = Starling.Protos.V1;

namespace Starling.Server.Api;

/// <summary>Experiments and rounds as messages of the protocol.</summary>
internal static class ProtoMapping
{
    public static AnnouncedFile ToAnnounced(Attachment file) => new(
        file.Name, file.Length <= long.MaxValue ? (long)file.Length : long.MaxValue, file.Sha256.ToByteArray());

    /// <exception cref="InputException">The header exceeds the limits of the protocol.</exception>
    public static RunFinding[] ReadFindings(SubmitHeader header) =>
    [
        .. ReadWarnings("override_notes", Topics.Overrides, [.. header.OverrideNotes]),
        .. ReadWarnings("module_findings", Topics.PlugIn, [.. header.ModuleFindings]),
    ];

    /// <exception cref="InputException">The header exceeds the limits of the protocol.</exception>
    public static Dictionary<string, string> ReadAssemblies(SubmitHeader header)
    {
        const int MaxCount = 1024, MaxLength = 256;
        if (header.Assemblies.Count > MaxCount || header.Assemblies.Any(one => one.Key.Length > MaxLength || one.Value.Length > MaxLength))
            throw new InputException($"assemblies: send at most {MaxCount}, with names and versions of at most {MaxLength} characters.");
        return header.Assemblies.ToDictionary();
    }

    /// <exception cref="InputException">A field is not a hash.</exception>
    public static TrialHash? ReadTrial(ModuleTrial? trial)
    {
        if (trial is null)
            return null;
        if (!PlugInCode.IsHash(trial.Conditions) || !PlugInCode.IsHash(trial.Sha256))
            throw new InputException("trial: conditions and sha256 must have 64 hexadecimal digits; correct them, or omit the field.");
        return new(trial.Conditions, trial.Sha256);
    }

    public static ModuleTrial ToProto(this TrialHash trial) => new() { Conditions = trial.Conditions, Sha256 = trial.Sha256 };

    private static Divergence ToProto(DivergencePlace place)
    {
        var message = new Divergence { Round = (uint)place.Round };
        if (place.Client is { } client)
            message.Client = (uint)client;
        if (place.Step is { } step)
            message.Step = (uint)step;
        return message;
    }

    private static IEnumerable<RunFinding> ReadWarnings(string field, string topic, string[] texts)
    {
        const int MaxCount = 64, MaxLength = 4096;
        if (texts.Length > MaxCount || texts.Any(text => text.Length > MaxLength))
            throw new InputException($"{field}: send at most {MaxCount} sentences, each of at most {MaxLength} characters.");
        return RunFinding.CreateAll(Severities.Warning, topic, texts);
    }

    public static Finding ToProto(this RunFinding finding) =>
        new() { Severity = finding.Severity, Topic = finding.Topic, Text = finding.Text };

    public static Proto.Experiment ToProto(this ExperimentInfo info) => new()
    {
        Notes = { info.Submission.Notes },
        ChanceAccuracy = info.Submission.ChanceAccuracy ?? 0,
        Measure = info.Submission.Measure ?? "",
        Silos = { info.Silos },
        Id = info.Id,
        Name = info.Submission.Name,
        State = Enum.Parse<State>($"{info.Status.Phase}"),
        RoundsDone = (uint)info.RoundsDone,
        Rounds = (uint)info.Submission.Rounds,
        Message = info.Status.Message,
        FinalHash = info.Status.FinalHash ?? "",
        Divergence = info.Status.Divergence is { } place ? ToProto(place) : null,
        SubmittedAtMs = info.Submission.SubmittedAt.ToUnixTimeMilliseconds(),
        MixedKernels = info.MixedKernels,
        Submitter = info.Submission.Submitter ?? "",
        Algorithm = info.Submission.Algorithm,
        Clients = (uint)info.Submission.Clients,
        Parameters = (ulong)info.Submission.Parameters,
        EstimatedColumns = { Runs.Keys.Estimates.ListColumns(info.Submission.Resolved) },
        Decentralised = Runs.Keys.Configuration.IsDecentralised(info.Submission.Resolved),
        HasPersonalPart = Runs.Keys.Configuration.HasPersonalPart(Runs.Keys.Configuration.Of(info.Submission.Resolved)),
    };

    /// <summary>The last message to the clients of an experiment that is over.</summary>
    public static Finished ToFinished(this ExperimentStatus status) => new()
    {
        State = status.State,
        FinalHash = status.FinalHash ?? "",

        // The message of a complete experiment describes the other sites.
        Reason = status.Phase == ExperimentPhase.Complete ? "" : status.Message,
    };

    public static Proto.RoundRecord ToProto(this RoundSummary commit)
    {
        var message = RoundMessage.Of(commit.Record);
        message.Dropped.Add(commit.Dropped.Select(dropped => new Dropped { Client = (uint)dropped.Client, Reason = dropped.Reason }));
        return message;
    }
}
