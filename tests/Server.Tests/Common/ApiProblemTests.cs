using Grpc.Core;
using Npgsql;
using Xunit;

namespace Starling.Server.Tests.Common;

public sealed class ApiProblemTests
{
    public static TheoryData<Exception> WhatPasses =>
        [new NpgsqlException("not-to-be-told"), new IOException("not-to-be-told"), new TimeoutException("not-to-be-told"), new OrleansException("not-to-be-told")];

    [Theory]
    [MemberData(nameof(WhatPasses))]
    public void WhatPasses_IsUnavailable_AndTellsNothing(Exception e)
    {
        var problem = ApiProblem.From(e)!;

        Assert.Equal((StatusCode.Unavailable, 503), (problem.Grpc, problem.Http));
        Assert.DoesNotContain("not-to-be-told", problem.Message);
    }

    [Fact]
    public void WhatTheCallerCanChange_IsToldInFull()
    {
        var problem = ApiProblem.From(new InputException("rounds: must be positive"))!;

        Assert.Equal((StatusCode.InvalidArgument, 400, "rounds: must be positive"), (problem.Grpc, problem.Http, problem.Message));
    }

    [Fact]
    public void AFaultOfTheServer_IsNotDescribed() => Assert.Null(ApiProblem.From(new InvalidOperationException("There must be one.")));
}
