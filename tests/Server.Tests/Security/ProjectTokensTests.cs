using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Starling.Server.Tests.Security;

/// <summary>Client IDs start at 0 in every project.</summary>
[Integration]
public sealed class ProjectTokensTests(SiteFixture sites) : IClassFixture<SiteFixture>
{
    [Fact(Timeout = 120_000)]
    public async Task AnExperiment_AdmitsOnlyTheSitesThatHadTokensAtItsSubmission()
    {
        var tokens = sites.Running.Server.Services.GetRequiredService<Tokens>();
        var admin = tokens.Create(Role.Admin, null, null);
        var (north, unnamed) = (tokens.Create(Role.Client, 0, null, "north"), tokens.Create(Role.Client, 1, null));
        tokens.Create(Role.Client, 0, days: -1, "expired");
        var header = new Protos.V1.SubmitHeader { Experiment = SiteFixture.WriteExperiment($"{SiteFixture.Data}, external_clients: 2") };
        var id = (await sites.Running.SendAs(admin, new Protos.V1.SubmitRequest { Header = header })).Id;
        var other = tokens.Create(Role.Client, 0, null, "other-project");

        var intruder = await Join(0, other);
        var ends = await Task.WhenAll(Join(0, north), Join(1, unnamed));
        var ambiguous = await Assert.ThrowsAsync<RpcException>(() => sites.Running.SendAs(admin, new Protos.V1.SubmitRequest { Header = header }));

        Assert.Equal(JoinEndReason.Refused, intruder.Reason);
        Assert.All(ends, end => Assert.Equal(JoinEndReason.Complete, end.Reason));
        Assert.Contains("client 0 has the tokens north and other-project", ambiguous.Status.Detail);

        Task<JoinEnd> Join(int site, string token) => SiteFixture.Join(sites.CreateRequest(id, site) with { Token = token });
    }
}
