namespace Starling.Runs;

/// <summary>Repeats a stored run in memory, with its own experiment file and rules. It writes nothing.</summary>
internal sealed class RunRepetition
{
    private readonly RunFolder _folder;
    private readonly Catalogue? _catalogue;
    private readonly ComputeTarget? _target;

    /// <param name="command">The command that asks, for the remedy of an error.</param>
    /// <param name="catalogue">The types that its experiment file may name; null uses the built-in catalogue.</param>
    /// <exception cref="InputException">The run needs a plug-in, and none was given.</exception>
    public RunRepetition(string directory, string command, Catalogue? catalogue, ComputeTarget? target = null)
    {
        _folder = new(Path.GetFullPath(directory));
        _catalogue = catalogue;
        _target = target;
        RunProgram.Require(_folder, command, catalogue);
    }

    /// <summary>Receives what has changed since the run, before the first round. Without it, that is among the result's notes.</summary>
    public Action<string>? ReportChange { get; init; }

    /// <summary>Compares every round of a complete run.</summary>
    /// <param name="share">Its share of the cores and the memory, or null if it runs alone.</param>
    /// <exception cref="InputException">The directory does not contain a complete run.</exception>
    public VerificationResult VerifyComplete(RunBudget.Share? share, CancellationToken cancellation)
    {
        var manifest = Manifest.ReadComplete(_folder);
        var recorded = MetricsCsv.Read(_folder.Metrics);
        var setup = Load(manifest);
        var loop = new RoundLoop(share?.Admit(setup) ?? setup, share);
        var ledger = new VerificationLedger(setup, recorded);
        loop.Run(ledger, _ => { }, cancellation);
        return ledger.Compare(manifest, ModelFiles.Hash(loop.Rounds.Models));
    }

    /// <summary>Repeats a run that is recorded as diverged. It agrees if it diverges after the same rounds.</summary>
    public VerificationResult VerifyDiverged(RunBudget.Share share, CancellationToken cancellation)
    {
        var manifest = Manifest.Read(_folder.Manifest);
        var setup = Load(manifest);
        var ledger = new VerificationLedger(setup, MetricsCsv.Read(_folder.Metrics));
        try
        {
            new RoundLoop(share.Admit(setup), share).Run(ledger, _ => { }, cancellation);
            return ledger.Compare(manifest, finalHash: "") with { Agrees = false, FirstDifference = null };
        }
        catch (DivergedException)
        {
            // Other kernels round differently, and a diverging run amplifies that beyond any tolerance.
            var result = ledger.Compare(manifest, finalHash: "");
            return result with { Agrees = !result.SameKernels || result.FirstDifference is null };
        }
    }

    /// <summary>Returns the state hash after round 1, which is not evaluated, or null if it diverges.</summary>
    public string? HashFirstRound(CancellationToken cancellation)
    {
        var setup = Simulator.Load(RunProgram.LoadExperiment(_folder, _catalogue), _target);
        try
        {
            return new RoundLoop(setup).TrainFirstRound(cancellation).StateHash;
        }
        catch (DivergedException)
        {
            return null;
        }
    }

    private RunSetup Load(Manifest manifest)
    {
        var setup = Simulator.Load(RunProgram.LoadExperiment(_folder, _catalogue), _target);
        string[] changes = [.. StoredChanges.Describe(_folder, manifest, setup)];
        if (ReportChange is null)
            return setup with { InputNotes = changes };
        Array.ForEach(changes, ReportChange);
        return setup;
    }
}
