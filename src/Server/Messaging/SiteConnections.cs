namespace Starling.Server.Messaging;

/// <summary>Finds out which external clients are connected to any silo.</summary>
internal static class SiteConnections
{
    public static async Task<HashSet<int>> FindConnected(this IGrainFactory grains, string id, IReadOnlyList<int> clients, bool areNodes)
    {
        var answers = await Task.WhenAll(clients.Select(client => AskGrain(grains.Participant(id, client, areNodes))));
        return [.. clients.Where((_, index) => answers[index])];
    }

    private static async Task<bool> AskGrain(IParticipantGrain grain)
    {
        try
        {
            return await grain.IsConnected();
        }
        catch (Exception)
        {
            // Its silo is gone.
            return false;
        }
    }
}
