using Xunit;

namespace Starling.Server.Tests.Api;

public sealed class SubmissionRulesTests
{
    [Theory]
    [InlineData("ad_psgd")]
    [InlineData("dadao")]
    public void NodesThatDoNotWait_AreForOneProcess(string algorithm)
    {
        var experiment = ExperimentFile.Parse(Digits.Of(algorithm), "test.yaml");

        Assert.Equal(
            "algorithm.name: a server does not support asynchronous pairwise gossip; use `starling run` without --server.",
            Assert.Throws<InputException>(() => SubmissionRules.Check(experiment, ComputeTarget.Host)).Message);
    }
}
