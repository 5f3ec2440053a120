using System.Text.Json;

namespace Starling.Python;

/// <summary>Decides which calls a worker checks for hidden state, and handles what it reports with its answers (notes.py).</summary>
internal static class RunFindings
{
    // A client's whole training is repeated only in the first call and from this one on, which costs at most 2 % in a longer run.
    private const int FirstCheapRepetition = 64;

    /// <summary>Returns the arguments of the call <c>checked</c> if a call is due for a check, and otherwise null.</summary>
    /// <param name="dim">The length of a vector in shared memory.</param>
    public static object?[]? WrapIfDue(this PlugInRun run, string name, object?[] arguments, int dim)
    {
        if (name is not ("gradient" or "server" or "client" or "send" or "mix" or "fit" or "fit_task"))
            return null;
        if (run.Fault is { } fault)
            throw new StarlingException(fault);
        var number = run.CountCall(name);
        var isPowerOfFour = long.IsPow2(number) && long.Log2(number) % 2 == 0;
        if (number != 2 && !isPowerOfFour)
            return null;
        var isCheap = name is "gradient" or "server" || number is 1 or >= FirstCheapRepetition;
        return [name, arguments, run.RejectsFaults && isCheap, dim];
    }

    /// <summary>Records the findings of a call, and returns the notes that are new in this run.</summary>
    public static List<string> Record(this PlugInRun run, JsonElement findings)
    {
        List<string> added = [];
        foreach (var finding in findings.EnumerateArray().Select(PythonDefinition.Texts))
        {
            switch (finding)
            {
                case ["fault", var fault] when run.RejectsFaults:
                    run.Fault ??= fault;
                    break;
                case ["fault" or "note", var note] when run.AddNote(note, note):
                    added.Add(note);
                    break;
                case ["unused", .. var names] when run.DescribeUnused(names) is { } note && run.AddNote("unused", note):
                    added.Add(note);
                    break;
                default:
                    break;
            }
        }

        return added;
    }
}
