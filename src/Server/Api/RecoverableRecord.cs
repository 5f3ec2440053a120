namespace Starling.Server.Api;

/// <summary>Reads what recovery may be about to replace, as after a power failure.</summary>
internal static class RecoverableRecord
{
    /// <summary>Returns a record, or null if it is missing. While its experiment is active, a damaged one counts as missing.</summary>
    /// <exception cref="StorageException">It is damaged, and the experiment has ended.</exception>
    public static T? Read<T>(bool isActive, Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (StorageException) when (isActive)
        {
            return null;
        }
    }
}
