using Xunit;

namespace Starling.Server.Tests.External;

[Slow]
public sealed class SitePolicyTests(SiteFixture sites) : SiteProject(sites)
{
    private const string AllColumns = "data.columns: [Dose, weight, time, label, other]";

    [Theory(Timeout = 120_000)]
    [InlineData("data.columns", "data.columns: [dose, weight, label]", SiteFixture.Data)]
    [InlineData("data.columns", AllColumns, SiteFixture.Shape)]
    [InlineData("data.label", AllColumns, $"{SiteFixture.Data}, label: record")]
    [InlineData("data.label", "data.label: outcome", SiteFixture.Data)]
    [InlineData("rounds", "rounds: { max: 2 }", SiteFixture.Data)]
    [InlineData("local.batch_size", "local: { batch_size: { min: 9 } }", SiteFixture.Data)]
    [InlineData("local.epochs", "local.epochs: { max: 9 }", SiteFixture.Data)]
    [InlineData("algorithm.name", "algorithm.name: [fedau]", SiteFixture.Data)]
    [InlineData("participation.kind", "participation.kind: [full]", SiteFixture.Data)]
    [InlineData("evaluation.metrics", "evaluation.metrics: [f1]", SiteFixture.Data)]
    [InlineData("statistics", "statistics: [means]", $"{Named}, normalise: true")]
    public async Task ABrokenRule_IsDeclinedBeforeTheDataIsRead(string key, string rules, string data)
    {
        var id = await Submit(2, $"{FedAvg}\nevaluation: {{ metrics: [auc] }}", data);

        await Decline(CreateRequest(id, 0) with { AllowFile = WriteFile(rules), DataFile = Sites["missing.csv"] }, $"this experiment's {key};");
    }

    [Theory(Timeout = 120_000)]
    [InlineData("Its columns do not fit", "a,b,ZEBRA,label\n1,2,3,ill\n", SiteFixture.Data)]
    [InlineData("this experiment's data.columns;", "1,2,3,ill\n", $"{SiteFixture.Shape}, header: false")]
    [InlineData("Its labels do not fit", "1,2,3,ill\n", SiteFixture.Data)]
    [InlineData("Its labels do not fit", "dose,weight,time,label\n1,2,3,ill\n", $"{SiteFixture.Data}, label: other")]
    [InlineData("Its labels do not fit", "dose,weight,time,label\n1,2,3,ZEBRA\n", SiteFixture.Data)]
    [InlineData("It cannot read a file", "dose,weight,time,label\n1,ZEBRA,3,ill\n", SiteFixture.Data)]
    public async Task AnUnfitTable_IsNeverReadByPosition_AndIsNotQuoted(string reason, string table, string data)
    {
        var rules = WriteFile(AllColumns.Replace("]", ", 1, 2, 3]"));

        await Decline(CreateRequest(await Submit(1, data: data), 0) with { AllowFile = rules, DataFile = WriteFile(table), TestDataFile = null }, reason);
    }

    [Fact(Timeout = 120_000)]
    public async Task ARuleOnTheLabel_AlsoNeedsNamedColumns() => await Decline(
        CreateRequest(await Submit(1, data: SiteFixture.Shape), 0) with { AllowFile = WriteFile("data.label: label") }, "Its columns do not fit");

    [Theory]
    [InlineData("data.colums: [a]", "did you mean data.columns?")]
    [InlineData("rounds: { most: 3 }", "rounds: expected a list")]
    [InlineData("rounds: { min: 3, max: 2 }", "rounds: expected a list")]
    [InlineData("rounds: { max: many }", "rounds: expected a list")]
    [InlineData("statistics: [medians]", "expected some of")]
    [InlineData("algorithm: [fedavg]", "such as algorithm.name")]
    [InlineData("local.steps: 1\nlocal: { steps: 2 }", "two rules")]
    [InlineData("data.missing: [mean]", "statistics: [means]")]
    [InlineData("{}", "has no rules")]
    public async Task AnInvalidPolicy_IsRejectedAtTheStart(string rules, string expected)
    {
        var request = CreateRequest("unknown", 0) with { AllowFile = WriteFile(rules) };

        Assert.Contains(expected, (await Assert.ThrowsAsync<InputException>(() => SiteFixture.Join(request))).Message);
    }

    [Fact(Timeout = 120_000)]
    public async Task ADryRunLeavesNoTrace_AndARefusalLastsUntilTheSiteJoins()
    {
        var id = await Submit(1);
        var request = CreateRequest(id, 0) with { AllowFile = WriteFile($"{AllColumns}\nrounds: {{ min: 3, max: 3 }}\nlocal.learning_rate: [2e-1]\nstatistics: []") };
        var shown = "";
        await SiteFixture.Join(request with { DryRun = text => shown = text });

        Assert.Contains("  columns: [dose, weight, time]\n", shown);
        Assert.Equal(shown, await File.ReadAllTextAsync(Sites[$"state/{id}-0/experiment.yaml"]));
        Assert.Equal("never_joined", (await Sites.ListSites(id))[0].Connection);
        await Assert.ThrowsAsync<InputException>(() => SiteFixture.Join(request with { LabelColumn = "record" }));
        await WaitForStatus(id, "Client 0 declined. Its policy does not allow this experiment's data.label;");
        Assert.Equal(JoinEndReason.Complete, (await SiteFixture.Join(request)).Reason);
        Assert.DoesNotContain("declined", ReadNotes(id));
    }

    [Fact(Timeout = 120_000)]
    public async Task OnlyTheNamedToken_IsOfferedAnExperimentOrItsModel()
    {
        var options = RunningServer.Options(Sites["guarded"]);
        var tokens = new Tokens(Sites["guarded"], TimeProvider.System);
        var admin = tokens.Create(Role.Admin, null, null);
        var north = tokens.Create(Role.Client, 0, null, "north");
        var other = tokens.Create(Role.Client, 0, null, "other");
        await using var server = await RunningServer.Start(options);
        var text = SiteFixture.WriteExperiment($"{SiteFixture.Data}, external_clients: 1", $"{FedAvg}\nfederation: {{ sites: [north], share_model: true }}");
        var id = (await server.SendAs(admin, new Protos.V1.SubmitRequest { Header = new() { Experiment = text } })).Id;
        var request = CreateRequest(id, 0) with { Server = server.Server.GrpcUrl, Token = other, Retry = TimeSpan.Zero };

        Assert.Contains("No experiment is waiting", (await SiteFixture.Join(request with { Experiment = "" })).Message);
        Assert.Empty(await new Joiner(request with { Experiment = "" }).Follow(CancellationToken.None).ToListAsync());
        Assert.NotNull((await SiteFixture.Join(request with { Token = north })).FinalModelFile);
        Assert.Contains("federation.sites does not name this token", (await SiteFixture.Join(request)).Message);
    }

    private async Task Decline(JoinRequest request, string reason)
    {
        await Assert.ThrowsAsync<InputException>(() => SiteFixture.Join(request));

        var site = (await Sites.ListSites(request.Experiment))[0];
        await Control.Cancel(request.Experiment);
        Assert.Equal("declined", site.Connection);
        Assert.Contains(reason, site.LastError!.Message);
        Assert.DoesNotContain("ZEBRA", site.LastError.Message);
    }
}
