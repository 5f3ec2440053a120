namespace Starling.Algorithms.Federated;

/// <summary>The restrictions of algorithms whose clients train different models in the same round.</summary>
internal static class SeveralModels
{
    /// <summary>The restrictions as a sentence for an algorithm's page.</summary>
    public const string Rejected =
        "Clients train different models, so `aggregation`, attacks on updates, `secure_aggregation`, `local.privacy`, `local.curriculum`, "
        + "`model.parts`, `bilevel`, client selection by loss and external clients are rejected.";

    public static Option Weighting =>
        Option.Choice("weighting", "uniform", "Weight w_i of an update: 1 (uniform) or the client's n_i (samples).", "uniform", "samples");

    public static TraitClaim[] Traits =>
    [
        Trait.SecureSum.RuledOut("aggregates the updates of different models separately"),
        Trait.CommonModel.RuledOut("trains different models on different clients"),
    ];

    public static void Validate(Validation v)
    {
        var name = v.Algorithm!.Name;
        v.Forbid(
            $"needs one model that all clients train, but the clients of {name} train different models; remove it",
            "local.curriculum", "model.parts", "bilevel");
        v.Forbid($"{name} supports only simulated clients; remove this key", v.ExternalKey);
    }
}
