namespace Starling.Python.Algorithms;

/// <summary>The tensors of a call in shared memory, followed by the buffers.</summary>
internal sealed class HostFrame : ICallFrame
{
    private readonly Vector _x0;
    private readonly TensorSpec[] _results;
    private readonly AreaCursor _area;
    private readonly long _resultsAt;
    private readonly long _buffersAt;

    public HostFrame(PythonProcess process, Vector x0, MethodCall call)
    {
        Process = process;
        _x0 = x0;
        _results = call.Results;
        var argumentsAt = 2L * x0.Length;
        _resultsAt = argumentsAt + call.Arguments.Sum(argument => argument.Spec.Length);
        _buffersAt = _resultsAt + _results.Sum(result => result.Length);
        _area = process.Areas.Reserve("algorithm", _buffersAt + call.BufferCount);
        var cursor = _area.At(argumentsAt);
        foreach (var part in call.Arguments.SelectMany(argument => argument.Parts))
            cursor.WriteVector(part);
    }

    public PythonProcess Process { get; }

    public AreaCursor Buffers => _area.At(_buffersAt);

    private AreaCursor Reply => _area.At(_x0.Length);

    public Vector ReadArgument() => _area.At(0).ReadVector(_x0.Length, _x0);

    public Vector ReadSecondArgument() => Reply.ReadVector(_x0.Length, _x0);

    public void WriteReply(Vector reply) => Reply.WriteVector(reply);

    public void WriteReply(uint reply) => Reply.Write<uint>([reply]);

    public Vector[] ReadResults()
    {
        var cursor = _area.At(_resultsAt);
        return Array.ConvertAll(_results, result => cursor.ReadVector((int)result.Length, _x0));
    }
}
