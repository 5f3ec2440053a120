using System.Diagnostics;
using Xunit;

namespace Starling.Server.Tests.Deployment;

/// <summary>A folder that stands in for the file system of the Compose service <c>secrets</c>.</summary>
internal sealed class SecretsContainer : IDisposable
{
    private readonly TempFolder _root = new();

    public SecretsContainer()
    {
        Run("mkdir app bin database deploy readers secrets tmp");
        WriteScript("app/starling", $"exec dotnet '{PublishedTool.Assembly}' \"$@\"");
        WriteScript("bin/manage", $"exec '{SourceTree.Path("deploy/secrets-service/manage.sh")}' \"$@\"");
    }

    public void Dispose() => _root.Dispose();

    public string Read(string path) => File.ReadAllText(_root[path]);

    /// <summary>The text of every file below a folder, by its relative path.</summary>
    public Dictionary<string, string> ReadAll(string folder) => Directory.GetFiles(_root[folder], "*", SearchOption.AllDirectories)
        .ToDictionary(path => Path.GetRelativePath(_root[folder], path), File.ReadAllText);

    public void WriteScript(string path, string commands)
    {
        _root.Write(path, $"#!/bin/bash\n{commands}\n");
        Run($"chmod +x {path}");
    }

    /// <summary>Runs shell commands, checks their exit code, and returns their output and errors.</summary>
    public string Run(string commands, int exitCode = 0)
    {
        const string Setup = "exec 2>&1; export SECRETS_TEST_ROOT=$PWD SECRETS_TEST_USER=$UID PATH=$PWD/bin:$PATH";
        var start = new ProcessStartInfo("bash", ["-ec", $"{Setup}\n{commands}"])
        {
            WorkingDirectory = _root.Path,
        };
        var (code, output, _) = TestProcess.Run(start);
        Assert.True(code == exitCode, $"{commands}\nexited with {code}:\n{output}");
        return output;
    }
}
