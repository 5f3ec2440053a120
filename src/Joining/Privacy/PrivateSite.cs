using Starling.Algorithms.Privacy;
using Starling.Experiments.Setup.Data;

namespace Starling.Joining.Privacy;

/// <summary>A site's part in one experiment under its privacy rule. Only this object holds the training rows.</summary>
internal sealed class PrivateSite
{
    private readonly PrivacyRule _rule;
    private readonly int _client;
    private readonly PrivacyLedger _ledger;
    private readonly NoisySteps _steps;
    private readonly RowEncoding _encoding;
    private readonly IReadOnlyList<PrivateRow?> _rows;
    private PrivateSgd? _sgd;
    private double _spent;

    /// <summary>Checks the experiment and the budget, and then reads the rows.</summary>
    /// <param name="roundsDone">The last round that this site has computed, or 0.</param>
    /// <exception cref="InputException">The site declines.</exception>
    public PrivateSite(PrivacyRule rule, PrivateOptions options, Welcome welcome, OfferedExperiment offer, long roundsDone)
    {
        CheckExperiment(welcome, offer);
        if (options.ExtremeColumn is { } column && ScaleDefaults.IsUnset(offer.Experiment))
        {
            throw new PrivacyRefusal(
                ScaleDefaults.Features,
                $"{column} has very large or very small values; have this key set to public values, or to false to use them as they are");
        }

        _rule = rule;
        _client = options.Client;
        _steps = NoisySteps.From(offer.Experiment.Local, rule.Samples);
        _ledger = new(rule);
        _spent = _ledger.PredictEpsilon(_steps, updates: 0);
        var remaining = (int)Math.Max(0, offer.Experiment.Rounds - roundsDone);
        var planned = _ledger.PredictEpsilon(_steps, remaining);
        options.Report($"{(_spent == 0 ? "new privacy ledger" : "privacy ledger")}: {_ledger.FilePath}");
        options.Report($"{DescribeSpent()}; the remaining rounds ({remaining}) would raise it to {PrivacyLedger.FormatEpsilon(planned)}");
        _ledger.RequireBudget(_steps, remaining);
        _encoding = new(offer);
        _rows = new PrivateFile(options.DataFile, _encoding, options.Report).ReadRows();
        ReportSize(options);
    }

    /// <summary>The number of steps of each update.</summary>
    public int Steps => _steps.Count;

    /// <inheritdoc cref="RowEncoding.CreatePlaceholder"/>
    public Dataset CreatePlaceholder() => _encoding.CreatePlaceholder();

    /// <summary>Replaces what a message says about the placeholder, and marks the run as not repeatable.</summary>
    public void AmendReady(Ready ready)
    {
        ready.Samples = (uint)_rule.Samples;
        ready.TrainHash = ByteString.Empty;
        ready.KernelSignature += "; secret noise";
    }

    /// <summary>Charges the ledger, and then computes FedAvg's reply with new randomness.</summary>
    /// <param name="read">Reads the broadcast.</param>
    /// <exception cref="PrivacyRefusal">The charge was not recorded, so nothing was computed.</exception>
    public byte[] Train(ExternalSetup setup, Order order, Func<Blob, byte[]> read, CancellationToken cancellation)
    {
        var modelBytes = sizeof(float) * (ulong)setup.Architecture.Layout.Dim;
        if (order is not { Kind: Order.Types.Kind.Local, Round: >= 1 and <= int.MaxValue } || order.Message?.Length != modelBytes)
            throw new CodecException("The server sent an order that is not one of FedAvg with this model.");
        var model = MemoryMarshal.Cast<byte, float>(read(order.Message)).ToArray();

        _spent = _ledger.Charge(_steps);
        _sgd ??= new(setup, _steps, _encoding, _rows);
        var update = _sgd.ComputeUpdate(model, (int)order.Round, SecretNoise.CreateFromSystem(), cancellation);
        if (!Array.TrueForAll(update, float.IsFinite))
            throw new DivergedException("message", _client, (int)order.Round, step: null);
        return MemoryMarshal.AsBytes(update.AsSpan()).ToArray();
    }

    public string DescribeSpent() =>
        $"privacy: epsilon {PrivacyLedger.FormatEpsilon(_spent)} of {_rule.Epsilon} is spent, with delta {_rule.Delta:0.###e0}";

    // A refusal would tell the server about the size.
    private void ReportSize(PrivateOptions options)
    {
        options.Report($"{options.DataFile} has {_rows.Count} rows, and the privacy rule has samples: {_rule.Samples}");
        var ratio = (double)_rows.Count / _rule.Samples;
        if (ratio is > 2 or (> 0 and < 0.5))
            options.Report($"warning: this scales each step by {ratio:0.####}; set samples to a round number near the number of rows.");
    }

    private static void CheckExperiment(Welcome welcome, OfferedExperiment offer)
    {
        if (offer.Statistics is { } statistics)
            throw new PrivacyRefusal("statistics", $"they have no noise; have {statistics.Keys} set to public values");
        AllowedSettings.Check(offer.Experiment);
        if (welcome.Graph is not null || welcome.ProgramSha256 != "")
            throw new PrivacyRefusal("model.kind", "the experiment uses a plug-in; have it submitted without one");
        if (welcome.Float64Columns.Count > 0)
            throw new PrivacyRefusal("data.normalise", "a feature would need float64; subtract a constant from it in all tables");
    }
}

/// <summary>The options of <c>starling join</c> that a private site uses.</summary>
/// <param name="Report">Receives lines for the site's user.</param>
internal sealed record PrivateOptions(int Client, string DataFile, Action<string> Report)
{
    /// <inheritdoc cref="SitePolicy.ExtremeColumn"/>
    public string? ExtremeColumn { get; init; }
}
