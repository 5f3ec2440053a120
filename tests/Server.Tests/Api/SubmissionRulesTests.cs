using Xunit;

namespace Starling.Server.Tests.Api;

public sealed class SubmissionRulesTests
{
    [Theory]
    [InlineData("ad_psgd", "", "data.external_clients: ad_psgd exchanges models in simulated time")]
    [InlineData("dadao", "", "data.external_clients: dadao exchanges models in simulated time")]
    [InlineData("scaffold", "output: { state: true }", "output.state: external clients keep their states private")]
    public void WhatNeedsSimulatedClients_IsRejectedWithExternalOnes(string algorithm, string more, string message)
    {
        var simulated = ExperimentFile.Parse(Digits.Of(algorithm, more: more), "test.yaml");
        var external = simulated with { Data = simulated.Data with { ExternalClients = 1 } };

        SubmissionRules.Check(simulated, ComputeTarget.Host);
        Assert.StartsWith(
            message, Assert.Throws<InputException>(() => SubmissionRules.Check(external, ComputeTarget.Host)).Message, StringComparison.Ordinal);
    }
}
