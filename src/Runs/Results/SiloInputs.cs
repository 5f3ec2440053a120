namespace Starling.Runs.Results;

/// <summary>What the silos of a server have recorded about the inputs of a run, all of them together.</summary>
/// <param name="OpenedFiles">See <see cref="ManifestProgram.OpenedFiles"/>. Null if no silo has recorded any.</param>
/// <param name="PythonSignatures">The different values of <see cref="ProgramSource.PythonSignature"/>.</param>
/// <param name="Warnings">One sentence for each input that a silo has in another version than the submitter or another silo.</param>
internal sealed record SiloInputs(
    IReadOnlyDictionary<string, string>? OpenedFiles, IReadOnlyList<string> PythonSignatures, IReadOnlyList<string> Warnings)
{
    /// <summary>The first round, 1-based, that was computed with corrections which the run started without, or null.</summary>
    public int? CorrectedFromRound { get; init; }
}
