using System.Diagnostics;
using TorchSharp;

namespace Starling.Training.Networks;

/// <summary>Shortens the exceptions of libtorch and of a user's model to one line.</summary>
internal static class TorchFailure
{
    /// <summary>Whether an exception is a fault of the model, and not one that callers handle or explain by its type.</summary>
    public static bool IsOfModel(Exception failure) =>
        failure is not (StarlingException or OutOfMemoryException or OperationCanceledException or NotFiniteNumberException)
        && !GpuMemory.IsExhausted(failure);

    /// <summary>Returns the error that ends the experiment, with the user's line if it is known.</summary>
    /// <param name="step">What failed, such as "the backward pass".</param>
    public static StarlingException Wrap(string step, Exception failure)
    {
        var frame = Array.Find(new StackTrace(failure, fNeedFileInfo: true).GetFrames(), IsOfUser);
        var place = frame is null ? "" : $" at {frame.GetFileName()}:{frame.GetFileLineNumber()}";
        return new($"model: {step} failed{place}: {GetReason(failure)}. Check the model's code and its inputs.", failure);
    }

    /// <summary>Returns libtorch's message without its C++ frames.</summary>
    public static string GetReason(Exception failure)
    {
        var lines = failure.Message.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        // TorchScript prints its traceback before the reason.
        var reason = Array.FindLast(lines, line => line.StartsWith("RuntimeError: ", StringComparison.Ordinal)) ?? lines.FirstOrDefault("");

        // The hints name functions of Python.
        return reason.Split(" Hint: ")[0].TrimEnd('.');
    }

    private static bool IsOfUser(StackFrame frame)
    {
        var assembly = frame.GetMethod()?.Module.Assembly;
        return frame.GetFileName() is not null && assembly != typeof(TorchFailure).Assembly && assembly != typeof(torch).Assembly;
    }
}
