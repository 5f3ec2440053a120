namespace Starling.Simulation.Tests.Experiments.Reading;

public sealed class ExternalClientRulesTests
{
    [Fact]
    public void Defaults_AreNoExternalClientsAndAPatientServer()
    {
        var experiment = Sample.Load();

        Assert.Equal(0, experiment.Data.ExternalClients);
        Assert.Equal(new FederationSection(1, 600, null), experiment.Federation);
    }

    [Theory]
    [InlineData("data={ source: digits, clients: 0 }", "data.clients: 0 is out of range; allowed: an integer >= 1, or 0 with external_clients")]
    [InlineData("data={ source: digits, clients: 0, external_clients: 2, partition: { kind: iid } }", "data.partition: with clients: 0 there are no simulated clients to partition the data across; remove this key")]
    [InlineData("data={ source: external, features: 64, classes: 10 }", "data.external_clients: this source has no simulated clients; set the number of external clients that will join")]
    [InlineData("data={ source: external, features: 64, classes: 10, image: [1, 8, 9], external_clients: 2 }", "data.image: [1, 8, 9] is not a valid image shape; give [channels, height, width], whose product equals data.features")]
    [InlineData("data={ source: external, features: 64, classes: 10, image: [8, 8], external_clients: 2 }", "data.image: [8, 8] is not a valid image shape; give [channels, height, width], whose product equals data.features")]
    [InlineData("data.external_clients=-1", "data.external_clients: -1 is out of range; allowed: an integer >= 0 and <= 1000000")]
    [InlineData("data={ source: digits, clients: 2147483647, external_clients: 1, partition: { kind: pool, samples: 1 } }", "data.clients: 2147483647 simulated and 1 external clients exceed the limit of 2147483647; use fewer")]
    [InlineData("federation.min_clients=0", "federation.min_clients: 0 is out of range; allowed: an integer >= 1")]
    [InlineData("federation.round_deadline_seconds=0", "federation.round_deadline_seconds: 0 is out of range; allowed: a number > 0")]
    [InlineData("federation.max_update_norm=0", "federation.max_update_norm: 0 is out of range; allowed: a number > 0 or null")]
    public void WhatDoesNotFit_NamesTheKeyAndTheRemedy(string set, string fault) => Assert.EndsWith(": " + fault, Sample.FaultOf(set));

    [Theory]
    [InlineData("participation={ kind: bernoulli, min: 0.1, mean: 0.2, label_alpha: 0.1 }", "participation.label_alpha: label_alpha needs the data of all clients, but data.external_clients adds clients that keep theirs private; use probability instead")]
    [InlineData("participation={ kind: uniform, count: 7 }", "participation.count: cannot sample 7 of 6 clients; use at most 6")]
    [InlineData("participation={ kind: cyclic, probabilities: [1, 1, 1, 1] }", "participation.probabilities: 4 probabilities for 6 clients; give one per client")]
    [InlineData("evaluation.per_client=true", "evaluation.per_client: this setting needs the data of all clients, but data.external_clients adds clients that keep theirs private; use false")]
    public void WhatExternalClientsRuleOut_IsRefused(string set, string fault) =>
        Assert.EndsWith(": " + fault, Sample.FaultOf("data.external_clients=2", set));

    [Fact]
    public void AnOptionThatSurveysAllData_IsRefused()
    {
        string[] oneBit = ["data.external_clients=2", "algorithm={ name: onebit_adam, warmup_rounds: 2 }", "local.steps=1"];

        Assert.EndsWith(
            "algorithm.frozen_mask: zero_inputs needs the data of all clients, but data.external_clients adds clients that keep theirs private; use none",
            Sample.FaultOf([.. oneBit, "algorithm.frozen_mask=zero_inputs"]));
        Assert.Equal(2, Sample.Load(oneBit).Data.ExternalClients);
    }

    [Fact]
    public void AnOptionThatIsAFile_IsRefused()
    {
        using var folder = new TempFolder();
        var mask = folder.Write("mask.npz", "");

        Assert.EndsWith(
            "algorithm.frozen_mask: files are not sent to external clients; use none",
            Sample.FaultOf("data.external_clients=2", "algorithm={ name: onebit_adam, warmup_rounds: 2 }", "local.steps=1", $"algorithm.frozen_mask={{ path: {mask} }}"));
    }

    [Fact]
    public void FewerSamplesThanExternalClients_AreNoFault() =>
        Assert.Equal(4, Sample.Load("data.train_samples=4", "data.external_clients=9").Data.Options["clients"]);
}
