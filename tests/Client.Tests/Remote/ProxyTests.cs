using System.Diagnostics;

namespace Starling.Client.Tests.Remote;

/// <summary>Commands under http_proxy, in processes of their own, since a process reads it once. Nothing listens there.</summary>
[Slow]
public sealed class ProxyTests : IDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [Fact]
    public async Task AServerOnThisMachine_IsAskedDirectly()
    {
        using var limit = new CancellationTokenSource(_limit);
        using var server = Tool([], "serve", "--data", _folder.Path, "--urls", "http://localhost:0,http://localhost:0");
        var grpc = await server.StandardOutput.ReadLineAsync(limit.Token);

        foreach (var variable in (string[])["http_proxy", "HTTP_PROXY", "ALL_PROXY"])
            Assert.Equal((ExitCode.Done, ""), await End(Tool([variable], "list", "--server", grpc!["gRPC: ".Length..]), limit.Token));
    }

    [Fact]
    public async Task AServerElsewhereThatIsNotReached_IsToldWithTheProxy_WithoutItsPassword()
    {
        using var limit = new CancellationTokenSource(_limit);

        var (code, error) = await End(Tool(["http_proxy"], "list", "--server", "http://server.test:5080"), limit.Token);

        Assert.Equal(ExitCode.Unreachable, code);
        Assert.Contains("the proxy http://127.0.0.1:9, which is set in http_proxy or all_proxy; to connect directly, set no_proxy=server.test", error);
        Assert.DoesNotContain("secret", error);
        Assert.Single(error.TrimEnd().Split('\n'));
    }

    private static TestProcess Tool(string[] variables, params string[] args)
    {
        var start = new ProcessStartInfo("dotnet", [PublishedTool.Assembly, .. args])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in (string[])["http_proxy", "HTTP_PROXY", "all_proxy", "ALL_PROXY", "no_proxy", "NO_PROXY"])
            start.Environment.Remove(name);
        foreach (var variable in variables)
            start.Environment[variable] = "http://user:secret@127.0.0.1:9";
        return TestProcess.Launch(start);
    }

    private static async Task<(int Code, string Error)> End(Process process, CancellationToken cancellation)
    {
        using (process)
        {
            var error = await process.StandardError.ReadToEndAsync(cancellation);
            await process.WaitForExitAsync(cancellation);
            return (process.ExitCode, error);
        }
    }
}
