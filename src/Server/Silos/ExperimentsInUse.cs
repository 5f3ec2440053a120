namespace Starling.Server.Silos;

/// <summary>The inactive experiments that must stay loaded on this silo, because a download is being built from them.</summary>
internal sealed class ExperimentsInUse
{
    private readonly ConcurrentDictionary<string, bool> _ids = [];

    public IEnumerable<string> Ids => _ids.Keys;

    public void Add(string id) => _ids[id] = true;

    public void Remove(string id) => _ids.TryRemove(id, out _);
}
