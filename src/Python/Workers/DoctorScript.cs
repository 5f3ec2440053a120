using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;

namespace Starling.Python.Workers;

/// <summary>Runs doctor.py with the interpreter that workers use.</summary>
internal static class DoctorScript
{
    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(5);

    /// <summary>Returns the JSON object that the script prints last.</summary>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="gpu">The only GPU that it sees, or null for all.</param>
    /// <param name="temporary">The directory for the files that PyTorch leaves behind.</param>
    /// <param name="cancellation">Kills the process.</param>
    /// <exception cref="StarlingException">Python cannot be started, or the script fails.</exception>
    public static JsonElement Run(string[] arguments, int? gpu, string temporary, CancellationToken cancellation)
    {
        var script = Path.Combine(AppContext.BaseDirectory, "python", "starling", "doctor.py");
        var start = new ProcessStartInfo(WorkerStart.Interpreter, [script, .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PYTHONDONTWRITEBYTECODE"] = "1", ["TMPDIR"] = temporary },
        };
        if (gpu is { } index)
            WorkerStart.SelectGpu(start, index);
        using var process = Start(start);
        process.StandardInput.Close();
        var output = process.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
        Wait(process, cancellation);
        var answer = FindLastLine(output.GetAwaiter().GetResult());
        if (process.ExitCode == 0 && answer.StartsWith('{'))
            return JsonSerializer.Deserialize<JsonElement>(answer);
        var reason = FindLastLine(errors.GetAwaiter().GetResult());
        throw new StarlingException($"'{start.FileName}' ended with exit code {process.ExitCode} and no result. {reason}");
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new StarlingException($"cannot start '{start.FileName}': {new Win32Exception(e.NativeErrorCode).Message}", e);
        }
    }

    private static void Wait(Process process, CancellationToken cancellation)
    {
        try
        {
            process.WaitForExitAsync(cancellation).WaitAsync(_timeout, CancellationToken.None).GetAwaiter().GetResult();
        }
        catch (TimeoutException e)
        {
            throw new StarlingException($"'{process.StartInfo.FileName}' did not finish within {_timeout.TotalMinutes} minutes", e);
        }
        finally
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit();
        }
    }

    private static string FindLastLine(string text) => text.Trim().Split('\n')[^1];
}
