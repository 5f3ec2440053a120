using System.Diagnostics;
using Xunit;

namespace Starling.Server.Tests.Deployment;

/// <summary>Programs of Debian packages that read the files of the deployment.</summary>
internal static class Tool
{
    /// <summary>The reason to skip a test of the program, or null where it is installed.</summary>
    public static string? Missing(string program, string package) => Needs.Tool(
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, program))),
        $"{program} is not installed: apt-get install {package}");

    /// <summary>Runs a program to its end and checks that it reports no error.</summary>
    public static async Task Accepts(string program, string folder, string input, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var process = TestProcess.Launch(start);

        var (output, errors) = (process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
        await process.StandardInput.WriteAsync(input.AsMemory(), limit.Token);
        process.StandardInput.Close();
        await process.WaitForExitAsync(limit.Token);

        Assert.True(process.ExitCode == 0, $"{program}: {await output}{await errors}");
    }
}
