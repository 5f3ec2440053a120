namespace Starling.Simulation.Tests.Generated;

public sealed class ExemptionTests
{
    private static readonly string[][] _examples =
    [
        ["econtrol", "compression.up={ kind: sign }", "compression.up.scale=l2"],
        ["fedspeed", "compression.down={ kind: rand_k, fraction: 0.15 }"],
        ["fedspeed", "local.learning_rate_decay=0.5"],
        ["scaffold", "local.schedule={ kind: cyclic, half_period: 2 }"],
        ["fedwmsam", Combination.Clock, "schedule={ kind: asynchronous }"],
        ["scaffold", "secure_aggregation={}", "secure_aggregation.bits=16"],
    ];

    [Fact]
    public void EveryNoteThatAnExemptionCites_IsPrinted_AndRequired()
    {
        using var bench = new Workbench();
        var examples = _examples.Select(sets => new Combination(AlgorithmCatalogue.All.Named(sets[0]), []) { Prerequisites = sets[1..] });

        Assert.All(Exemption.All.Where(exemption => exemption.Note is not null), exemption =>
        {
            Assert.Contains(examples, one => exemption.Covers(one.Description, () => Workbench.ListAdvice(ExperimentSetup.Load(bench.Parse(one)))));
            Assert.DoesNotContain(examples, one => exemption.Covers(one.Description, () => []));
        });
    }

    [Fact]
    public void NoReason_CitesANoteInWordsOnly() => Assert.DoesNotContain(
        File.ReadLines(SourceTree.Path("tests/Simulation.Tests/Generated/exemptions.txt")).SkipWhile(line => line != ""),
        line => line.StartsWith('#') && line.Contains(" note", StringComparison.Ordinal));
}
