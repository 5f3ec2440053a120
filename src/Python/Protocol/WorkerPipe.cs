using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;

namespace Starling.Python.Protocol;

/// <summary>The standard streams and the lifetime of a worker process. Only <see cref="Kill"/> may be called from another thread.</summary>
/// <param name="process">The started process.</param>
/// <param name="preamble">The text that is sent before the first call.</param>
internal sealed class WorkerPipe(Process process, string preamble) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly CallCodec _codec = new();
    private readonly SharedCore _core = new();
    private string? _preamble = preamble;

    /// <summary>The program that was started.</summary>
    public string Interpreter => process.StartInfo.FileName;

    public bool HasAnswered { get; private set; }

    public bool IsDisposed { get; private set; }

    /// <summary>Sends a call, and returns the worker's answer or its next request.</summary>
    /// <param name="call">The call, or null to tell the worker that its request has been served.</param>
    /// <exception cref="StarlingException">The process has ended.</exception>
    public JsonElement Exchange(WorkerCall? call)
    {
        var answer = _codec.Decode(ExchangeLines(call is null ? "" : _codec.Encode(call)));
        _core.Record(answer[0].ValueEquals("ok") && answer.GetArrayLength() > 3 ? answer[3].GetInt32() : SharedCore.NoCore);
        return answer;
    }

    /// <summary>Kills the process and its descendants, because Python may be the child of a wrapper script.</summary>
    public void Kill()
    {
        lock (_lock)
        {
            try
            {
                if (!IsDisposed && !process.HasExited)
                    process.Kill(entireProcessTree: true);
            }
            catch (Exception e) when (e is AggregateException or Win32Exception)
            {
                Console.Error.WriteLine($"The Python worker {process.Id} or one of its children cannot be killed: {e.Message}");
            }
        }
    }

    /// <summary>Closes the standard input, at which an idle worker exits.</summary>
    public void Dispose()
    {
        lock (_lock)
            IsDisposed = true;
        try
        {
            process.StandardInput.Dispose();
        }
        catch (IOException)
        {
            // Closing flushes the stream, which fails if the process has ended.
        }

        process.StandardOutput.Dispose();
        process.Dispose();
    }

    private string ExchangeLines(string line)
    {
        var hasJoined = _core.TryJoin();
        try
        {
            WriteLine(line);
            return ReadAnswer();
        }
        finally
        {
            if (hasJoined)
                _core.Leave();
        }
    }

    private void WriteLine(string line)
    {
        try
        {
            process.StandardInput.WriteLine(_preamble + line);
            process.StandardInput.Flush();
            _preamble = null;
        }
        catch (IOException)
        {
            throw DescribeExit();
        }
    }

    private string ReadAnswer()
    {
        // A wrapper script or the interpreter may print something before the worker takes over the standard output.
        while (WorkerInput.ReadLine(process.StandardOutput) is { } line)
        {
            var start = HasAnswered ? 0 : FindAnswer(line);
            if (start >= 0)
            {
                HasAnswered = true;
                return line[start..];
            }

            Console.Error.WriteLine(line);
        }

        throw DescribeExit();
    }

    // The first match counts, because the answer itself may contain a list that starts with the name "error" or "ok".
    private static int FindAnswer(string line)
    {
        int[] starts = [line.IndexOf("[\"ok\", ", StringComparison.Ordinal), line.IndexOf("[\"error\", ", StringComparison.Ordinal)];
        return starts.Where(start => start >= 0).DefaultIfEmpty(-1).Min();
    }

    private StarlingException DescribeExit()
    {
        process.WaitForExit();
        var hint = process.ExitCode switch
        {
            137 =>
                "That usually means that it ran out of memory. Lower local.batch_size, parallelism, or a task's model.micro_batch.",
            _ when HasAnswered => "See its output above.",
            _ => $"See its output above, and check that '{Interpreter}' has NumPy and PyTorch (pip install numpy torch), "
                + "or set STARLING_PYTHON to a Python that does.",
        };
        return new($"A Python worker process ended within a call, with exit code {process.ExitCode}. {hint}");
    }
}
