namespace Starling.Simulation.Tests.Experiments;

/// <summary>A program's own kinds are read, checked, written, described and made as those that come with Starling.</summary>
public sealed class CatalogueTests
{
    private static readonly Kind<ICompressor, ParameterLayout> _most =
        new("most", "All but a few.", [Option.Count("left_out", 1, "Coordinates left out.") with { Max = 5 }], (o, model) => new TopK(model.Dim - o.Integer("left_out")));

    private static readonly Catalogue _catalogue = Catalogue.BuiltIn with { Compressors = [.. Catalogue.BuiltIn.Compressors, _most] };

    [Fact]
    public void AKindOfAProgram_IsReadWrittenAndMade()
    {
        var experiment = Parse("compression.up={ kind: most, left_out: 3 }");
        var setup = ExperimentSetup.Load(experiment);

        Assert.Contains("  up:\n    kind: most\n    left_out: 3\n    error_feedback: false\n", setup.File.Text);
        Assert.Equal(experiment, ExperimentFile.Parse(ResolvedExperimentWriter.Write(experiment, path => path), Sample.Path, catalogue: _catalogue));
        Assert.Equal(8 * (Digits.Dim - 3), RunPlan.Of(setup).Traffic[0].MessageUp);
        Assert.Contains("\"left_out\"", ExperimentJsonSchema.Write(_catalogue));
        Assert.DoesNotContain("\"left_out\"", ExperimentJsonSchema.Write());
    }

    [Fact]
    public void ItsOptions_AreCheckedAsOthersAre()
    {
        Assert.EndsWith("compression.up.left_out: 6 is out of range; allowed: an integer >= 1 and <= 5", FaultOf("compression.up={ kind: most, left_out: 6 }"));
        Assert.Matches(@"\(did you mean most\?\); allowed: .*, most$", FaultOf("compression.up={ kind: mots }"));
    }

    [Fact]
    public void TwoKindsOfOneName_AreRefused() => Assert.Contains(
        "two kinds called 'most'",
        Assert.Throws<ArgumentException>(() => ExperimentJsonSchema.Write(_catalogue with { Compressors = [_most, _most] })).Message);

    private static string FaultOf(string set) => Assert.Single(Assert.Throws<InputException>(() => Parse(set)).Faults);

    private static Experiment Parse(string set) => ExperimentFile.Parse(Sample.Text, Sample.Path, [set], _catalogue);
}
