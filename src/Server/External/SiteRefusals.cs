using Starling.Protos.V1;
using Reason = Starling.Protos.V1.Declined.Types.Reason;

namespace Starling.Server.External;

/// <summary>The reasons why an external client does not take part, each with its remedy.</summary>
internal static class SiteRefusals
{
    public const string LostState =
        "The client has lost its state, so it cannot continue this experiment. Restore its state directory, or cancel the experiment, "
        + "fetch it, and start from that model with model.init.";

    private const int MaxText = 1000;
    private const int MaxKey = 80;

    /// <summary>Returns what a client lacks for an experiment, or null.</summary>
    public static string? FindUnsupported(Slot slot, Hello hello)
    {
        var uses = $"Experiment {slot.Experiment.Id} uses";
        if (slot.IsSecure && hello.SecureSums < 1)
            return $"{uses} secure_aggregation, but this client cannot mask its updates; update the client.";
        if (slot.Experiment.AwaitedStatistics is { } statistics && !hello.SendsStatistics)
            return $"{uses} {statistics.Keys} without explicit values, but this client cannot send statistics; update the client.";
        if (slot.Setup.SiteMetrics is not null && !hello.SendsCounts)
            return $"{uses} evaluation.metrics, but this client cannot send counts; update the client.";
        if (slot.Setup is { Local.Privacy: not null, Problem.HasRealClients: true } && !hello.SecretNoise)
            return $"{uses} local.privacy, but this client's noise would follow from the seed; use starling join 0.5.0 or later.";

        // A client that sends counts can also exchange empty messages.
        if (slot.Dim == 0 && !hello.SendsCounts)
            return $"{uses} model.parts without shared parameters, which this client does not support; update the client.";
        return null;
    }

    /// <summary>Stores why the server has rejected a client, for the status and the table of sites.</summary>
    public static Task RecordRejection(Slot slot, string reason) =>
        Task.Run(() => slot.Experiment.Sites.SetObstacle(slot.Client, new(slot.Name, HasDeclined: false, reason)));

    public static string DescribeDeclined(Declined declined)
    {
        if (declined is { Reason: Reason.Policy, Key: "epsilon" })
            return "Its remaining privacy budget is too small; submit the experiment with more noise or fewer rounds.";
        var isKey = declined.Key.Length is > 0 and <= MaxKey
            && declined.Key.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c is '.' or '_');
        var cause = declined.Reason switch
        {
            Reason.Policy when declined.Key == "ledger" => "It cannot use its privacy ledger",
            Reason.Policy => $"Its policy does not allow this experiment's {(isKey ? declined.Key : "settings")}",
            Reason.Columns => "Its columns do not fit data.columns or data.features",
            Reason.Labels => "Its labels do not fit data.label, data.classes or data.class_names",
            Reason.UnreadableFile => "It cannot read a file, which may need data.missing or data.categories",
            Reason.SecureAggregation => "Its options do not fit secure_aggregation, which --secure requires and --test-data rules out",
            Reason.OwnSamples => "It has samples of its own, but federation.test_bed needs clients without --data",
            Reason.NoSamples => "It was started without --data, and the experiment does not set federation.test_bed",
            _ => "Its version, plug-in or options do not support the experiment",
        };
        return $"{cause}; see the client's own output, and restart it or submit a changed experiment.";
    }

    public static string DescribeFailure(Failure failure)
    {
        var said = failure.Reason.Length <= MaxText ? failure.Reason : failure.Reason[..MaxText];

        // A client may send only the type of the exception.
        var hasDiverged = failure.Diverged || said.StartsWith($"{nameof(DivergedException)};", StringComparison.Ordinal);
        return $"The client reported: {said.ReplaceLineEndings(" ")}{(hasDiverged ? RemoteReply.Diverged : "")}";
    }
}
