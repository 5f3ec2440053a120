namespace Starling.Python.Workers;

/// <summary>A worker's shared memory for the user's classes. Each purpose has its own area, so that calls can be nested.</summary>
internal sealed class SharedAreas(PythonProcess process) : IDisposable
{
    private readonly Dictionary<string, (SharedMemory Memory, long Size)> _areas = [];

    /// <summary>Returns the start of an area with room for this many numbers of 4 bytes. Its earlier contents may be lost.</summary>
    public AreaCursor Reserve(string purpose, long size)
    {
        if (_areas.TryGetValue(purpose, out var area) && area.Size >= size)
            return new(area.Memory, 0);
        var memory = process.Map(WorkerCall.CreateArea(purpose, size));
        area.Memory?.Dispose();
        _areas[purpose] = (memory, size);
        return new(memory, 0);
    }

    public void Dispose()
    {
        foreach (var (memory, _) in _areas.Values)
            memory.Dispose();
    }
}
