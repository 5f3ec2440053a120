namespace Starling.Client.Remote;

/// <summary>Keeps a study from repeating a notice for each of its runs, because one fault usually affects many. Thread-safe.</summary>
internal sealed class RecentNotices(TimeProvider time)
{
    private static readonly TimeSpan _lifetime = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, long> _written = [];

    /// <summary>Returns whether a text should be written, which it should not if that was done within the last 30 seconds.</summary>
    public bool TryAdd(string text)
    {
        lock (_written)
        {
            if (_written.TryGetValue(text, out var last) && time.GetElapsedTime(last) < _lifetime)
                return false;
            _written[text] = time.GetTimestamp();
            return true;
        }
    }
}
