namespace Starling.Client.Display;

internal static class OverrideNotes
{
    /// <summary>Prints the keys that overrides have ruled out, for a command that does not show the notes of a run.</summary>
    public static void WriteOverrideNotes(this CheckedFile file, Terminal terminal)
    {
        foreach (var note in file.Experiment.OverrideEffects.Notes)
            terminal.Error.WriteLine($"note: {note}");
    }
}
