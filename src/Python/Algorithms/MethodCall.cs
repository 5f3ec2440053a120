using System.Text.Json;

namespace Starling.Python.Algorithms;

/// <summary>The name and shape of a tensor in the state or in a message of a Python algorithm.</summary>
internal sealed record TensorSpec(string Name, int[] Shape)
{
    public long Length => Shape.Aggregate(1L, (product, size) => product * size);
}

/// <summary>A tensor that is passed to Python. Its elements are those of the parts, in order.</summary>
internal sealed record TensorArgument(TensorSpec Spec, params Vector[] Parts)
{
    /// <summary>Returns a tensor with a new first dimension, given the shape of one row.</summary>
    public static TensorArgument StackRows(TensorSpec row, Vector[] rows) => new(row with { Shape = [rows.Length, .. row.Shape] }, rows);

    /// <summary>Returns one argument for each name. Those that were not sent have no elements, and become None.</summary>
    public static TensorArgument[] AddAbsent(string[] names, TensorArgument[] sent) =>
        Array.ConvertAll(names, name => Array.Find(sent, argument => argument.Spec.Name == name) ?? new(new TensorSpec(name, [0])));
}

/// <summary>
/// One call of a Python algorithm's method. Its area holds two vectors of shape (d) for the worker's requests, the arguments, the results
/// and the module's changing buffers, as algorithm_worker.py expects them.
/// </summary>
internal sealed record MethodCall(
    Func<object, object?, WorkerCall> Method, TensorArgument[] Positional, TensorArgument[] Keywords, TensorSpec[] Results)
{
    /// <summary>The values for the method's argument <c>f</c> or <c>t</c>.</summary>
    public object? Details { get; init; }

    /// <summary>Serves the requests of <c>f</c>, or null if the method has no such argument.</summary>
    public LocalRequests? Requests { get; init; }

    /// <summary>The module's changing buffers for <c>t.model</c>.</summary>
    public float[] ServerBuffers { get; init; } = [];

    /// <summary>Makes the call on a worker that has the algorithm. Results with the length of x0 are created on its device.</summary>
    public (JsonElement Answer, Vector[] Results) Run(PythonProcess process, Vector x0)
    {
        TensorArgument[] arguments = [.. Positional, .. Keywords];
        var argumentsAt = 2L * x0.Length;
        var buffersAt = argumentsAt + arguments.Sum(argument => argument.Spec.Length) + Results.Sum(result => result.Length);
        var bufferCount = Requests?.BufferCount ?? ServerBuffers.Length;
        var area = process.Areas.Reserve("algorithm", buffersAt + bufferCount);
        area.At(buffersAt).Write<float>(ServerBuffers);
        var cursor = area.At(argumentsAt);
        foreach (var part in arguments.SelectMany(argument => argument.Parts))
            cursor.WriteVector(part);
        var shapes = new
        {
            positional = Positional.Select(argument => DescribeTensor(argument.Spec)),
            keywords = Keywords.Select(argument => DescribeTensor(argument.Spec)),
            results = Results.Select(DescribeTensor),
            buffers = bufferCount,
        };
        var answer = Requests is null
            ? process.Ask(Method(shapes, Details))
            : Requests.ServeDuring(serve => process.Ask(Method(shapes, Details), serve), new(process, area, buffersAt));
        return (answer, Array.ConvertAll(Results, result => cursor.ReadVector((int)result.Length, x0)));
    }

    private static object[] DescribeTensor(TensorSpec spec) => [spec.Name, spec.Shape];
}

/// <summary>The worker of a <see cref="MethodCall"/>, the start of its area, and the offset of the buffers in it.</summary>
internal sealed record CallFrame(PythonProcess Process, AreaCursor Area, long BuffersAt);
