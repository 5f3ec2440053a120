namespace Starling.Python.Algorithms;

/// <summary>
/// The tensors of a <see cref="MethodCall"/>, as call_frame.py expects them: the argument and the reply of the worker's requests, each of
/// shape (d), and then the method's arguments and results. Arguments are copies, because a method may change them.
/// </summary>
internal interface ICallFrame
{
    PythonProcess Process { get; }

    /// <summary>A new cursor at the module's changing buffers, which are always in shared memory.</summary>
    AreaCursor Buffers { get; }

    /// <summary>Returns a copy of the argument of a request.</summary>
    Vector ReadArgument();

    /// <summary>Returns a copy of its second argument, which arrives in the place of the reply.</summary>
    Vector ReadSecondArgument();

    /// <summary>Answers a request with at most d numbers.</summary>
    void WriteReply(Vector reply);

    /// <summary>Returns copies of the results. Those with the length of x0 are on its device.</summary>
    Vector[] ReadResults();
}
