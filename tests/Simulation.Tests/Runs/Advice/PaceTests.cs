using Starling.Runs.Advice;

namespace Starling.Simulation.Tests.Runs.Advice;

public sealed class PaceTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("devices.jitter=0")]
    [InlineData("devices.jitter=0.3")]
    [InlineData("algorithm.fragments=2")]
    public void ThePaceOfEveryPattern_IsThatOfTwelveRoundsOfItsExperiment(string set)
    {
        var random = new Random(3);
        var table = _folder.Write("links.csv", "from,to,bits_per_second,latency_s\n" + string.Concat(
            from a in Enumerable.Range(0, 4)
            from b in Enumerable.Range(0, 4)
            select $"{a},{b},{random.Next(1, 50)}Mbit,{random.Next(1, 20)}ms\n"));
        var file = Digits.Of("diloco", "data.clients=4", "model={ kind: mlp, hidden: [8] }", "devices={ kind: constant, per_sample: 50us }", set);
        var task = AdviceTask.Create(file, [table], [2, 64], target: null);
        var files = AdviceFiles.In(_folder.Path, new([table]));
        var links = MeasuredLinks.Read([table], 4);
        File.WriteAllText(files.Links, links.Edges());
        var choices = new Choices(file, task.Setup, links, files, Pace.Rounds);

        foreach (var choice in task.Steps.SelectMany(choices.With))
        {
            var setup = ExperimentSetup.Load(choices.Timed(choice) with { Rounds = Pace.Rounds });
            var clock = new DrySchedule(setup, DryRun.Measure(setup));
            var rounds = Enumerable.Range(0, Pace.Rounds).Select(_ => clock.Next()).ToArray();
            var work = Enumerable.Range(0, 4).Max(i => rounds[2..].Sum(round => round.Updates[i].Trained - round.Updates[i].Received));

            Assert.Equal(new(choice, rounds[1].Time!.Value, rounds[^1].Time!.Value, work), Pace.Simulate(choice, choices));
        }
    }
}
