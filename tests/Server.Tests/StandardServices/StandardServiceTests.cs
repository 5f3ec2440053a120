using System.Diagnostics;
using Xunit;

namespace Starling.Server.Tests.StandardServices;

/// <summary>Health and reflection, asked by the gRPC of another language with messages made from the two standard files.</summary>
[Slow]
public sealed class StandardServiceTests : IDisposable
{
    private const string Healthy = """
        health of '': SERVING
        health of 'starling.v1.Experiments': SERVING
        health of 'starling.v1.Federation': SERVING
        health of 'nobody': NOT_FOUND
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PythonGrpcFact]
    public async Task Health_AnswersEverybody_AndReflectionOnesWithAToken()
    {
        var token = new Tokens(_folder.Path, TimeProvider.System).Create(Role.Client, 0, null);
        await using var server = await RunningServer.Start(RunningServer.Options(_folder.Path) with { HasReflection = true });

        Assert.Equal($"{Healthy}\nservices: UNAUTHENTICATED\nfile: UNAUTHENTICATED\n", await Ask(server));
        Assert.Equal(
            $"{Healthy}\nservices: grpc.health.v1.Health grpc.reflection.v1.ServerReflection grpc.reflection.v1alpha.ServerReflection "
            + "starling.v1.Experiments starling.v1.Federation\nfile: starling/v1/experiments.proto\n",
            await Ask(server, token));
    }

    [PythonGrpcFact]
    public async Task WithoutTheOption_ThereIsNoReflection()
    {
        await using var server = await RunningServer.Start(_folder.Path);

        Assert.Equal($"{Healthy}\nservices: UNIMPLEMENTED\nfile: UNIMPLEMENTED\n", await Ask(server, AsOwner.FindToken(server.Server.GrpcUrl)!));
    }

    private static async Task<string> Ask(RunningServer server, params string[] token)
    {
        var folder = Path.Combine(AppContext.BaseDirectory, "StandardServices");
        using var python = TestProcess.Launch(new ProcessStartInfo(
            TestPython.Interpreter, [Path.Combine(folder, "ask.py"), server.Server.GrpcUrl.Authority, folder, .. token])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["no_grpc_proxy"] = "127.0.0.1" },
        });
        var (output, errors) = (python.StandardOutput.ReadToEndAsync(), python.StandardError.ReadToEndAsync());
        await python.WaitForExitAsync();
        Assert.True(python.ExitCode == 0, await errors);
        return await output;
    }
}
