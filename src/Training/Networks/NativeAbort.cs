using System.Diagnostics;

namespace Starling.Training.Networks;

/// <summary>
/// Explains the errors of libtorch that TorchSharp does not catch, such as those of <c>matmul</c>. C++ then calls its terminate handler on
/// the failing thread, whose stack is intact but cannot be unwound. This works only with libstdc++, on Linux.
/// </summary>
internal static unsafe class NativeAbort
{
    private static readonly Lock _gate = new();
    private static nint _library;
    private static delegate* unmanaged<void> _previous;

    [ThreadStatic]
    private static string? _step;

    [ThreadStatic]
    private static Action<Exception>? _failTrial;

    /// <summary>Installs the handler, and tries a user's model on a new thread, which an uncaught error blocks for ever.</summary>
    /// <exception cref="InputException">There was such an error within <see cref="RunStep"/>.</exception>
    public static T RunTrial<T>(Func<T> trial)
    {
        if (!TryInstallHandler())
            return trial();
        var result = new TaskCompletionSource<T>();
        new Thread(RunOnThread) { IsBackground = true, Name = "model trial" }.Start();
        return result.Task.GetAwaiter().GetResult();

        void RunOnThread()
        {
            _failTrial = result.SetException;
            try
            {
                TorchRuntime.UseOneThread();
                result.SetResult(trial());
            }
            catch (Exception e)
            {
                result.SetException(e);
            }
        }
    }

    /// <summary>Runs a user's code. Outside a trial, an uncaught error is printed, and the process exits with code 1.</summary>
    /// <param name="step">What the code does, such as "the forward pass".</param>
    public static T RunStep<T>(string step, Func<T> code)
    {
        var outer = _step;
        _step = step;
        try
        {
            return code();
        }
        finally
        {
            _step = outer;
        }
    }

    private static bool TryInstallHandler()
    {
        lock (_gate)
        {
            if (_library == 0 && OperatingSystem.IsLinux() && NativeLibrary.TryLoad("libstdc++.so.6", out _library))
            {
                var setTerminate = (delegate* unmanaged<delegate* unmanaged<void>, nint>)FindExport("_ZSt13set_terminatePFvvE");
                _previous = (delegate* unmanaged<void>)setTerminate(&HandleTermination);
            }

            return _library != 0;
        }
    }

    [UnmanagedCallersOnly]
    private static void HandleTermination()
    {
        if (_step is null || ReadTorchError() is not { } error)
        {
            _previous();
            return;
        }

        var message = TorchFailure.Describe(_step, error, new StackTrace(fNeedFileInfo: true));
        if (_failTrial is null)
        {
            ExitProcess(message);
            return;
        }

        TorchGenerator.ReleaseLock();
        _failTrial(new InputException(message));
        Thread.CurrentThread.Join();
    }

    private static string? ReadTorchError()
    {
        // The second word of a std::type_info is its name. The errors of libtorch are in the namespace c10.
        var type = ((delegate* unmanaged<nint*>)FindExport("__cxa_current_exception_type"))();
        if (type is null || Marshal.PtrToStringUTF8(type[1])?.StartsWith("N3c10", StringComparison.Ordinal) != true)
            return null;

        // The third virtual function of a std::exception is what().
        var error = (nint**)((delegate* unmanaged<ExceptionPointer>)FindExport("_ZSt17current_exceptionv"))().Value;
        var what = (delegate* unmanaged<nint**, nint>)error[0][2];
        return Marshal.PtrToStringUTF8(what(error));
    }

    // Environment.Exit would run libtorch's destructors while other threads use it, and a server would stop without counting a loss.
    private static void ExitProcess(string message)
    {
        lock (_gate)
        {
            Console.Error.WriteLine($"error: {message}");
            ((delegate* unmanaged<int, void>)FindExport("_exit"))(1);
        }
    }

    private static nint FindExport(string name) => NativeLibrary.GetExport(_library, name);

    // The size makes .NET expect the result in memory, which is how C++ returns a std::exception_ptr.
    [StructLayout(LayoutKind.Sequential, Size = 32)]
    private readonly record struct ExceptionPointer(nint Value);
}
