namespace Starling.Server.Storage;

/// <summary>This silo runs with another program of the user's than the experiment was submitted to: it waits for the right one.</summary>
/// <param name="wanted">SHA-256 of the experiment's program; null: it had none.</param>
/// <param name="here">This silo's.</param>
internal sealed class OtherProgramException(string? wanted, ProgramSource? here) : StarlingException(
    $"The experiment was submitted to a server {(wanted is null ? "without a plug-in" : $"with the plug-in of SHA-256 {wanted}")}, but "
    + $"this server has {(here is null ? "none" : $"{here.Name}, SHA-256 {here.Sha256}")}; restart it with the matching plug-in: `starling "
    + "serve FILE.cs`.");
