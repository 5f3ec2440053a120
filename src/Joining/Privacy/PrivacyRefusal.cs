namespace Starling.Joining.Privacy;

/// <summary>Why a private site declines an experiment or leaves it. It never depends on the site's rows.</summary>
internal sealed class PrivacyRefusal : InputException
{
    public PrivacyRefusal(string key, string remedy)
        : this(new Declined { Reason = Declined.Types.Reason.Policy, Key = key }, $"--allow: the privacy rule rejects {key}: {remedy}.")
    {
    }

    private PrivacyRefusal(Declined declined, string message)
        : base(message) => Answer = declined;

    /// <summary>What the server is told. The message stays at the site.</summary>
    public Declined Answer { get; }

    public static PrivacyRefusal ForLedger(string message) =>
        new(new Declined { Reason = Declined.Types.Reason.Policy, Key = "ledger" }, message);

    public static PrivacyRefusal ForHeader(string message) => new(new Declined { Reason = Declined.Types.Reason.Columns }, message);
}
