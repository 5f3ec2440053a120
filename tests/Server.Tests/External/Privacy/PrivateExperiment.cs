namespace Starling.Server.Tests.External.Privacy;

/// <summary>Small experiments as a private site receives them.</summary>
internal static class PrivateExperiment
{
    /// <summary>Regression on one feature without a bias. At the weight 0, a row's gradient is −x·label.</summary>
    public const string Yaml = """
        rounds: 1
        data: { source: external, external_clients: 1, columns: [x], classes: 0 }
        model: { kind: linear, bias: false, loss: half_squared_error }
        local: { steps: 1, batch_size: full, learning_rate: 1, privacy: { kind: dp_sgd, clip: 1, noise_multiplier: 2, delta: 0.00001 } }
        algorithm: { name: fedavg }
        """;

    public static (OfferedExperiment Offer, string Text, float[] Model) Load(params string[] settings)
    {
        var server = ExperimentSetup.Load(ExperimentFile.Parse(Yaml, "private.yaml", settings));
        var text = ExternalConfiguration.Write(server);
        var offer = new OfferedExperiment(ExternalSetup.Read(text, Catalogue.BuiltIn), ExternalConfiguration.DescribeInputs(server), null, []);
        return (offer, text, server.Start.ToArray());
    }
}
