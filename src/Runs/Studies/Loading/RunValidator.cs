namespace Starling.Runs.Studies.Loading;

/// <summary>Loads the runs of a study before the first one starts, because partitions and graphs can be invalid for some seeds.</summary>
/// <param name="seeds">The number of seeds of the study.</param>
/// <param name="cancellation">Stops the validation.</param>
internal sealed class RunValidator(int seeds, CancellationToken cancellation)
{
    private readonly List<string> _notes = [];
    private readonly List<(string Label, string Note)> _risks = [];
    private ulong? _firstSeed;

    /// <summary>Whether a server runs the study, so that it may have external clients, or a GPU that this machine lacks.</summary>
    public bool IsRemote { get; init; }

    /// <summary>The value of <c>--measure</c>, or null for the default.</summary>
    public Measure? Measure { get; init; }

    /// <summary>The smallest positive <c>evaluation.every</c> of the validated runs with the first seed.</summary>
    public int SmallestEvery { get; private set; } = int.MaxValue;

    /// <summary>The notes of the validated runs that matter for reading their results.</summary>
    public IEnumerable<string> Notes => _notes.Distinct().Concat(DescribeRisks());

    /// <summary>Loads an experiment with each seed of the study. The first experiment determines the seeds.</summary>
    /// <param name="file">The experiment.</param>
    /// <param name="label">Names its arm and setting in notes.</param>
    /// <param name="finished">The number of seeds whose runs have ended. Only the first of those is loaded.</param>
    /// <exception cref="InputException">It is invalid. The errors name the seed, unless the first two seeds fail alike.</exception>
    public void ValidateSeeds(CheckedFile file, string label, int finished)
    {
        var first = _firstSeed ??= file.Experiment.Seed;
        foreach (var index in Enumerable.Range(0, seeds).Where(index => index == 0 || index >= finished))
        {
            var seed = first + (ulong)index;
            var errors = FindErrors(file, file.Experiment with { Seed = seed }, label);
            if (errors.Count == 0)
                continue;
            if (index == 0 && (seeds == 1 || errors.SequenceEqual(FindErrors(file, file.Experiment with { Seed = seed + 1 }, label))))
                throw InputException.From(errors);
            throw InputException.From([.. errors.Select(error => error.AddContext($"at seed {seed}"))]);
        }
    }

    /// <summary>Loads the tuning runs of a candidate, which have their own seeds and fewer training samples.</summary>
    /// <exception cref="InputException">It is invalid.</exception>
    public void ValidateTrial(CheckedFile file, string label, int tuningSeeds)
    {
        if (file.Experiment.Federation.TestBed)
            throw new InputException($"{label}: federation.test_bed: devices cannot tune; tune without --server, and set those values.");
        if (file.Experiment.HasExternalClients)
            throw new InputException($"{label}: tuning needs a validation split, which external clients do not make; use --vary instead.");
        var first = _firstSeed ??= file.Experiment.Seed;
        for (var index = 0; index < tuningSeeds; index++)
        {
            var trial = Search.Trial(file.Experiment, first + (ulong)index, Measure);
            if (FindErrors(file, trial, label) is [_, ..] errors)
                throw InputException.From([.. errors.Select(error => error.AddContext($"in a tuning run, at seed {trial.Seed}"))]);
        }
    }

    // In a sweep, one note often applies to every setting.
    private IEnumerable<string> DescribeRisks() =>
        from risk in _risks.Distinct()
        group risk.Label by risk.Note into labels
        select $"{TextLayout.ShortenList(labels.ToArray(), maxShown: 1)}: {labels.Key}";

    // A study leaves out the notes on how files were read, except on those of other tools.
    private static IEnumerable<RunFinding> ListDataFindings(RunSetup setup) => setup.Data.Findings
        .Concat(SetupFindings.ListGraphConversions(setup))
        .Where(finding => finding.Severity != Severities.Note || finding.Topic == Topics.Conversion);

    private IReadOnlyList<InputFault> FindErrors(CheckedFile file, Experiment experiment, string label)
    {
        cancellation.ThrowIfCancellationRequested();
        try
        {
            var setup = file.Naming(() => IsRemote ? ExperimentSetup.Inspect(experiment) : Simulator.Load(experiment));
            RunFinding[] notes = [.. DesignNotes.Collect(setup)];
            if (setup.Architecture.Module?.Fallback is { } fallback && BackendSetup.FindModuleBackend(experiment) is null)
                _notes.Add(fallback);
            if (experiment.Seed == _firstSeed)
            {
                _risks.AddRange(ConvergenceNotes.Collect(setup).Select(note => (label, note.Text)));
                _notes.AddRange(RunFinding.ListTexts(ListDataFindings(setup)));
                if (setup.Experiment.Evaluation.Every is > 0 and var every)
                    SmallestEvery = Math.Min(SmallestEvery, every);
            }

            _notes.AddRange(notes.Select(note => $"{label}: {note.Text}"));
            return [];
        }
        catch (InputException e)
        {
            return e.Details;
        }
    }
}
