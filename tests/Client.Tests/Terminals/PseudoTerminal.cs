using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Starling.Client.Tests.Terminals;

/// <summary>Runs a bash script in a pseudo-terminal of 24 rows, with the published tool in <c>$starling</c>. It needs Linux.</summary>
internal sealed partial class PseudoTerminal : IDisposable
{
    // O_RDWR | O_NOCTTY | O_CLOEXEC
    private const int OpenFlags = 0x80102;
    private const short HasInput = 1;

    private readonly int _master;
    private readonly int _slave;
    private readonly TestProcess _process;
    private readonly Decoder _decoder = Encoding.UTF8.GetDecoder();
    private readonly StringBuilder _output = new();
    private bool _isClosed;

    public PseudoTerminal(string directory, string script, int columns = 80)
    {
        _master = Open("/dev/ptmx", OpenFlags);
        Assert.Equal(0, Unlock(_master));
        var name = new byte[64];
        Assert.Equal(0, GetSlaveName(_master, name, name.Length));
        var device = Encoding.ASCII.GetString(name).TrimEnd('\0');
        _slave = Open(device, OpenFlags);

        // The first terminal that a session leader opens becomes its controlling terminal. Background jobs inherit ignored signals.
        var head = $"exec <>{device} >&0 2>&0; stty cols {columns} rows 24\n";
        var start = new ProcessStartInfo("setsid", ["env", "--default-signal", "bash", "-c", head + script]) { WorkingDirectory = directory };
        start.Environment["TERM"] = "xterm";
        start.Environment["starling"] = Path.ChangeExtension(PublishedTool.Assembly, null);
        start.Environment["DOTNET_ROOT"] = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));
        start.Environment.Remove("NO_COLOR");
        _process = TestProcess.Launch(start);
    }

    /// <summary>Everything that was written so far, with its escape sequences.</summary>
    public string Output => _output.ToString();

    /// <summary>What a person sees, including the lines that have scrolled away.</summary>
    public string Screen => ScreenText.Render(Output);

    /// <summary>Starts one command of the tool.</summary>
    /// <param name="arguments">Its arguments and redirections, in the syntax of bash.</param>
    /// <param name="prefix">Environment variables, or a program such as nohup.</param>
    public static PseudoTerminal Start(string directory, string arguments, int columns = 80, string prefix = "") =>
        new(directory, $"exec env {prefix} \"$starling\" {arguments}", columns);

    /// <summary>Waits until the screen matches a pattern, and returns the match.</summary>
    public Match WaitFor(string pattern)
    {
        var regex = new Regex(pattern, RegexOptions.Multiline);
        ReadUntil(() => regex.IsMatch(Screen), TimeSpan.FromMinutes(2));
        Assert.True(regex.IsMatch(Screen), $"'{pattern}' did not appear:\n{Screen}");
        return regex.Match(Screen);
    }

    /// <summary>Waits for the end, checks the exit code, and returns the screen.</summary>
    public string Finish(int code = ExitCode.Done)
    {
        ReadUntil(() => false, TimeSpan.FromMinutes(9));
        Assert.True(_process.ExitCode == code, $"The exit code is {_process.ExitCode}:\n{Screen}");
        Assert.DoesNotMatch("Internal error|display failed", Screen);
        return Screen;
    }

    public void Type(string keys)
    {
        var bytes = Encoding.UTF8.GetBytes(keys);
        Assert.Equal(bytes.Length, Write(_master, bytes, bytes.Length));
    }

    public void PressCtrlC() => Type("\u0003");

    /// <summary>Closes the terminal, as when its window is closed.</summary>
    public void HangUp()
    {
        if (_isClosed)
            return;
        _isClosed = true;
        _ = Close(_slave);
        _ = Close(_master);
    }

    /// <summary>Closes the terminal, and also signals all processes of the job, as an interactive shell then does.</summary>
    public void HangUpForegroundJob()
    {
        const int SigHup = 1;
        Assert.Equal(0, Kill(-_process.Id, SigHup));
        HangUp();
    }

    /// <summary>Reads what has been written so far. A program blocks if nobody reads its terminal.</summary>
    public void ReadPending() => ReadUntil(() => !ReadOutput(), TimeSpan.FromMinutes(2));

    public void Dispose()
    {
        _process.Dispose();
        HangUp();
    }

    // It also returns when the process has ended and all its output has been read.
    private void ReadUntil(Func<bool> isDone, TimeSpan limit)
    {
        var clock = Stopwatch.StartNew();
        while (!isDone())
        {
            if (clock.Elapsed > limit)
                Assert.Fail($"The wait timed out:\n{Screen}");
            var hasExited = _process.HasExited;
            if (!ReadOutput() && hasExited)
                return;
        }
    }

    private bool ReadOutput()
    {
        var request = new PollRequest(_isClosed ? -1 : _master, HasInput, 0);
        var ready = Poll(ref request, 1, 20);
        if (ready <= 0)
            return ready < 0;
        var bytes = new byte[1 << 14];
        var characters = new char[bytes.Length + 1];
        var count = (int)Read(_master, bytes, bytes.Length);
        if (count <= 0)
            return false;
        _output.Append(characters, 0, _decoder.GetChars(bytes, 0, count, characters, 0));
        return true;
    }

    [LibraryImport("libc", EntryPoint = "open", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "unlockpt")]
    private static partial int Unlock(int master);

    [LibraryImport("libc", EntryPoint = "ptsname_r")]
    private static partial int GetSlaveName(int master, [Out] byte[] name, nint length);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollRequest request, nint count, int milliseconds);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint Read(int file, [Out] byte[] bytes, nint count);

    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int file, byte[] bytes, nint count);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int file);

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Kill(int process, int signal);

    private readonly record struct PollRequest(int File, short Events, short ReturnedEvents);
}
