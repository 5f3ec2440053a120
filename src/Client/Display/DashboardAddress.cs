namespace Starling.Client.Display;

/// <summary>Tells the owner how to open a dashboard. Only a terminal shows the token, so that no log has it.</summary>
internal sealed class DashboardAddress(Uri url, OwnerToken owner, bool isTerminal)
{
    public string Text => isTerminal ? owner.SignIn(url) : url.ToString();

    /// <summary>Writes where the token is, unless the address has it.</summary>
    public void WriteTokenFile(TerminalWriter writer)
    {
        if (!isTerminal && owner.FindFile(url) is { } file)
            writer.WriteValue("token file: ", file);
    }
}
