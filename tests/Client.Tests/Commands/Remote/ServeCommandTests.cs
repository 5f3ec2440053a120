using System.Diagnostics;

namespace Starling.Client.Tests.Commands.Remote;

[Slow]
public sealed class ServeCommandTests : IDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Serve_SaysWhereItListensAndEndsWhenItIsAskedTo()
    {
        using var limit = new CancellationTokenSource(_limit);
        using var process = Start("http://127.0.0.1:0,http://127.0.0.1:0");
        var grpc = await process.StandardOutput.ReadLineAsync(limit.Token);
        var http = await process.StandardOutput.ReadLineAsync(limit.Token);
        using var client = new HttpClient(new AsOwner()) { BaseAddress = new(http!["HTTP: ".Length..]) };
        var alive = await client.GetStringAsync("/alive", limit.Token);
        var (listed, _, _) = await Captured.RunAsync("list", "--server", grpc!["gRPC: ".Length..]);
        var (second, _, error) = await Captured.RunAsync("serve", "--data", _folder.Path, "--urls", "http://127.0.0.1:0,http://127.0.0.1:0");
        Tool.Run("/", "kill", "-TERM", $"{process.Id}");
        await process.WaitForExitAsync(limit.Token);

        Assert.Equal(("Healthy", ExitCode.Done, ExitCode.Done), (alive, listed, process.ExitCode));
        Assert.Matches(@"\ndevices: .*cpu \(\d+ threads?\)", await process.StandardOutput.ReadToEndAsync(limit.Token));
        Assert.Equal(ExitCode.BadInput, second);
        Assert.Contains("this data directory is in use by another server", error);
    }

    [Theory]
    [InlineData("TLS is missing", "--urls", "http://0.0.0.0:0,http://127.0.0.1:0")]
    [InlineData("needs a certificate", "--urls", "https://127.0.0.1:0,https://127.0.0.1:0")]
    [InlineData("expected two addresses", "--urls", "http://127.0.0.1:0")]
    [InlineData("cannot read a certificate with a private key", "--cert", "cert.pem", "--key", "key.pem")]
    [InlineData("device: 'cuda:9' is not available", "--device", "cuda:9")]
    public async Task WhatMustNotBeServed_IsBadInput(string why, params string[] args)
    {
        var (code, _, error) = await Captured.RunAsync(["serve", "--data", _folder.Path, .. args]);

        Assert.Equal(ExitCode.BadInput, code);
        Assert.Contains(why, error);
    }

    private TestProcess Start(string urls)
    {
        return TestProcess.Launch(new ProcessStartInfo("dotnet", [PublishedTool.Assembly, "serve", "--data", _folder.Path, "--urls", urls]) { RedirectStandardOutput = true });
    }
}
