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
    public static StarlingException Wrap(string step, Exception failure) =>
        new(Describe(step, failure.Message, new StackTrace(failure, fNeedFileInfo: true)), failure);

    /// <summary>Returns the message of <see cref="Wrap"/> for an error's text and stack.</summary>
    public static string Describe(string step, string error, StackTrace stack) =>
        $"model: {step} failed{DescribeCause(error, stack)}. Check the model's code and its inputs.";

    /// <summary>Returns " at FILE:LINE: reason", or ": reason" if the user's line is not known.</summary>
    public static string DescribeCause(Exception failure) => DescribeCause(failure.Message, new(failure, fNeedFileInfo: true));

    /// <summary>Returns libtorch's message without its C++ frames.</summary>
    public static string GetReason(Exception failure) => ShortenError(failure.Message);

    private static string DescribeCause(string error, StackTrace stack)
    {
        var frame = Array.Find(stack.GetFrames(), IsOfUser);
        var place = frame is null ? "" : $" at {frame.GetFileName()}:{frame.GetFileLineNumber()}";
        return $"{place}: {ShortenError(error)}";
    }

    private static string ShortenError(string error)
    {
        var lines = error.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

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
