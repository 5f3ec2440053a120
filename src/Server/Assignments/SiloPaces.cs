namespace Starling.Server.Assignments;

/// <summary>What is known of the speed of each silo. Not thread-safe.</summary>
internal sealed class SiloPaces
{
    private readonly Dictionary<string, SiloPace> _paces = [];

    /// <summary>The pace of a silo, which is unmeasured at first.</summary>
    public SiloPace this[string silo] => _paces.TryGetValue(silo, out var pace) ? pace : _paces[silo] = new();
}
