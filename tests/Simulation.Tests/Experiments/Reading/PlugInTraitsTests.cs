using Starling.Simulation.Tests.Extending;

namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>A plug-in's compressor or participation policy declares traits through the public API.</summary>
public sealed class PlugInTraitsTests
{
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }", Up = "compression.up.kind=truncate";

    [Theory]
    [InlineData(nameof(Trait.Server), "an algorithm with a server, but dfedavg is decentralised", "algorithm.name=dfedavg", "topology.kind=ring")]
    [InlineData(nameof(Trait.ClientData), "the data of all clients, but data.external_clients adds clients that keep theirs private", "data.external_clients=1")]
    [InlineData(nameof(Trait.ClassLabels), "class labels, but half_squared_error is a regression loss", "model.loss=half_squared_error", "data={ source: synthetic, clients: 4, synthetic: { kind: least-squares } }")]
    [InlineData(nameof(Trait.IndividualUpdates), "individual updates, but secure_aggregation hides them", "secure_aggregation={}")]
    [InlineData(nameof(Trait.CompleteRounds), "every selected client to finish its round, but schedule.drop_out makes clients drop out", Devices, "schedule.drop_out=0.1")]
    public void AParticipationPolicy_IsRejectedOnlyIfItDeclaresTheNeed(string name, string cause, params string[] sets)
    {
        var trait = (Trait)typeof(Trait).GetProperty(name)!.GetValue(null)!;
        sets = [.. sets, "participation={ kind: round-robin, count: 3 }"];

        Assert.Empty(Errors(With(RoundRobin.Kind with { Traits = [] }), sets));
        Assert.EndsWith(
            $": participation.kind: round-robin needs {cause}; use another kind",
            Assert.Single(Errors(With(RoundRobin.Kind with { Traits = [trait.Needed] }), sets)));
    }

    [Fact]
    public void ACompressor_GetsAnErrorForEachUnmetNeed_WithItsOwnRemedy()
    {
        var catalogue = With(Truncate.Kind with { Traits = [Trait.FullParticipation.Needed, Trait.SynchronousRounds.Needed.WithRemedy("use top_k")] });

        Assert.Empty(Errors(catalogue, Up));
        Assert.EndsWith(
            ": compression.up.kind: truncate needs every client in every round, but participation.kind: uniform selects only some; use another kind",
            Assert.Single(Errors(catalogue, Up, "participation={ kind: uniform, count: 2 }")));
        Assert.EndsWith(
            ": compression.up.kind: truncate needs synchronous rounds, but the asynchronous schedule has none; use top_k",
            Assert.Single(Errors(catalogue, Up, Devices, "schedule.kind=asynchronous")));
    }

    [Fact]
    public void AnExpansiveCompressor_ConflictsOnlyWithItsOwnErrorFeedback()
    {
        var catalogue = With(Truncate.Kind with { Traits = [Trait.ContractiveCompression.RuledOut("can enlarge the error")] });

        Assert.Empty(Errors(catalogue, Up, "compression.down={ kind: sign, error_feedback: true }"));
        Assert.EndsWith(
            ": compression.up.kind: compression.up.error_feedback needs a contractive compressor, but truncate can enlarge the error; "
            + "use another kind, or remove error_feedback",
            Assert.Single(Errors(catalogue, Up, "compression.up.error_feedback=true")));
    }

    [Theory]
    [InlineData("compression.up={ kind: truncate }", 0)]
    [InlineData("compression.up={ kind: truncate, bytes: 2 }", 0)]
    [InlineData("compression.up={ kind: truncate, bytes: 3 }", 1)]
    public void TheTraitsOfAnOption_DoNotApplyAtItsDefault(string set, int errors)
    {
        var catalogue = With(Truncate.Kind with { Options = [Truncate.Kind.Options[0] with { Traits = [Trait.ClientData.Needed] }] });

        Assert.Equal(errors, Errors(catalogue, set, "data.external_clients=1").Count);
    }

    [Fact]
    public void WithoutTraits_APlugInHasThoseOfItsSection() => Assert.Contains(
        ": compression.up: secure_aggregation needs dense updates, but truncate compresses them; ",
        Assert.Single(Errors(With(Truncate.Kind), Up, "secure_aggregation={}")));

    // The misspelt kind may be the one that would provide the trait.
    [Fact]
    public void AnUnknownKind_CausesNoErrorAboutAMissingTrait() => Assert.Contains(
        ": participation.kind: 'unifrom' is unknown",
        Assert.Single(Errors(Catalogue.BuiltIn, Devices, "schedule.over_selection=2", "participation.kind=unifrom")));

    private static Catalogue With(Kind<ICompressor, ParameterLayout> kind) =>
        Catalogue.BuiltIn with { Compressors = [.. Catalogue.BuiltIn.Compressors, kind] };

    private static Catalogue With(Kind<IParticipation, Population> kind) =>
        Catalogue.BuiltIn with { Participation = [.. Catalogue.BuiltIn.Participation, kind] };

    private static IReadOnlyList<string> Errors(Catalogue catalogue, params string[] sets) =>
        Record.Exception(() => ExperimentFile.Parse(Sample.Text, Sample.Path, sets, catalogue)) is { } failure
            ? Assert.IsType<InputException>(failure).Faults
            : [];
}
