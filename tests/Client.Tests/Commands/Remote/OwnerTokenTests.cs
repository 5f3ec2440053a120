using System.Diagnostics;
using System.Runtime.Versioning;

namespace Starling.Client.Tests.Commands.Remote;

/// <summary>A default server in a process of its own, with a home directory of its own.</summary>
[Slow]
[SupportedOSPlatform("linux")]
public sealed class OwnerTokenTests : IDisposable
{
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [LinuxFact]
    public async Task OnlyTheOwner_GetsIn_AndNoLogHasTheToken()
    {
        var (grpc, http) = (FreePort.Next(), FreePort.Next());
        var list = $"list --server http://127.0.0.1:{grpc}";
        Assert.Equal(0, await Run("token create --role metrics >token"));
        using var server = TestProcess.Launch(Describe($"serve --urls http://127.0.0.1:{grpc},http://127.0.0.1:{http} >log 2>&1", "owner"));
        await Wait.Until(() => File.Exists(_folder["log"]) && File.ReadAllText(_folder["log"]).Contains($"/{http}\n"), "the server has started");
        var file = File.ReadLines(_folder["log"]).Single(line => line.StartsWith("token file: ", StringComparison.Ordinal))[12..];

        Assert.Equal(0, await Run(list));
        Assert.NotEqual(0, await Run(list, home: "stranger"));
        Assert.DoesNotContain(File.ReadAllText(file).Trim(), File.ReadAllText(_folder["log"]));
        Assert.Equal((Private, Private), (File.GetUnixFileMode(file), File.GetUnixFileMode(_folder["token"])));
        Assert.Equal(new[] { grpc, http }.Order(), ListPorts(server.Id));

        // Another account could have planted the file.
        File.SetUnixFileMode(Path.GetDirectoryName(file)!, Private | UnixFileMode.UserExecute | UnixFileMode.OtherWrite);
        Assert.NotEqual(0, await Run(list));
    }

    // The columns are the local address, the state (0A is listening) and the inode.
    private static IEnumerable<int> ListPorts(int process)
    {
        var sockets = new DirectoryInfo($"/proc/{process}/fd").GetFileSystemInfos().Select(descriptor => descriptor.LinkTarget).ToHashSet();
        return
            from line in Directory.GetFiles("/proc/net", "tcp*").SelectMany(File.ReadLines)
            let cells = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where cells[3] == "0A" && sockets.Contains($"socket:[{cells[9]}]")
            let port = Convert.ToInt32(cells[1].Split(':')[1], 16)
            orderby port
            select port;
    }

    private async Task<int> Run(string command, string home = "owner") => (await TestProcess.RunAsync(Describe(command, home))).Code;

    private ProcessStartInfo Describe(string command, string home) => new("/bin/sh", ["-c", $"exec dotnet \"$0\" {command}", PublishedTool.Assembly])
    {
        WorkingDirectory = _folder.Path,
        Environment = { ["XDG_DATA_HOME"] = _folder[home] },
    };
}
