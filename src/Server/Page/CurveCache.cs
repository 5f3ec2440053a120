using Microsoft.Extensions.Caching.Memory;
using Starling.Runs.Page;

namespace Starling.Server.Page;

/// <summary>The curves that were read last, up to 64 MiB: a page asks for those of what has just been listed.</summary>
internal sealed class CurveCache : IDisposable
{
    private const long MaxBytes = 64L << 20;

    private readonly MemoryCache _curves = new(new MemoryCacheOptions { SizeLimit = MaxBytes });

    /// <summary>The curves of a run, or null.</summary>
    /// <param name="run">Names the run, and what it had when its curves were read.</param>
    public RunCurves? Get(object run) => _curves.Get<RunCurves>(run);

    /// <summary>Keeps the curves of a run, and returns them.</summary>
    /// <inheritdoc cref="Get"/>
    public RunCurves Keep(object run, RunCurves curves) =>
        _curves.Set(run, curves, new MemoryCacheEntryOptions { Size = 1 + curves.MemoryBytes });

    public void Dispose() => _curves.Dispose();
}
