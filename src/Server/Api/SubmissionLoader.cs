using Starling.Experiments.Inputs;

namespace Starling.Server.Api;

/// <summary>Validates a submitted experiment by loading it as a run would, with the plug-in that its sender expects.</summary>
/// <param name="served">The server's catalogue.</param>
internal sealed class SubmissionLoader(SiloResources silo, Catalogue served) : IDisposable
{
    private const string MissingComponent =
        "The server lacks this component of your program. Start the server from that program, with its `serve` command or with "
        + "StarlingServer.StartAsync.";

    // Python code may never return, or may wait for a worker that is training. The next validation then starts beside it.
    private static readonly TimeSpan _pythonTurn = TimeSpan.FromSeconds(10);

    // C# code may never return either, but this turn must usually suffice to load a large dataset.
    private static readonly TimeSpan _turn = TimeSpan.FromMinutes(1);

    // Validation loads the data, of one experiment at a time to bound memory. Built-in experiments never wait for Python.
    private readonly SemaphoreSlim _loading = new(1);
    private readonly SemaphoreSlim _loadingPython = new(1);

    /// <summary>Loads an experiment whose files have arrived, and returns what a function reads from it.</summary>
    /// <exception cref="InputException">It cannot be run.</exception>
    public async Task<T> Load<T>(IncomingFiles files, Func<LoadedSubmission, T> read, CancellationToken cancellation)
    {
        files.End();
        try
        {
            files.Lease = await Task.Run(() => AcquirePlugIn(files), cancellation);
            await using var registration = cancellation.Register(() => files.Lease?.Dispose());
            var loaded = await RunInTurn(() => LoadSetup(files), isPython: files.Lease is not null, cancellation);
            return await Task.Run(() => read(loaded), cancellation);
        }
        catch (InputException e)
        {
            string[] faults = [.. e.Faults.Select(files.HideFolder)];
            if (e.HasUnknownName && files.Assemblies.Count > 0)
                throw new InputException([.. faults, MissingComponent]);
            throw new InputException(faults);
        }
        catch (Exception e) when (MemoryBudget.IsExhausted(e))
        {
            throw new InputException($"The server cannot load the data and the model. {MemoryBudget.Exhausted}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new ApiProblem(ProblemKind.Unavailable, "The server is stopping; submit the experiment again after its restart.");
        }
    }

    public void Dispose()
    {
        _loading.Dispose();
        _loadingPython.Dispose();
    }

    private async Task<T> RunInTurn<T>(Func<T> work, bool isPython, CancellationToken cancellation)
    {
        var gate = isPython ? _loadingPython : _loading;
        await gate.WaitAsync(cancellation);
        var working = Task.Run(work, cancellation);
        await working.EndsWithin(isPython ? _pythonTurn : _turn, silo.Time);
        gate.Release();
        return await working;
    }

    // Runs none of the user's code. Returns null if the experiment needs no Python.
    private PlugInLease? AcquirePlugIn(IncomingFiles files)
    {
        var cache = silo.Experiments.PlugIns;
        if (files.PlugIn is { Archive: { } archive, Sha256: var hash })
        {
            var code = PlugInArchive.Read(Path.Combine(files.Folder, "inputs", archive), hash);
            return cache.Acquire(served.Program is { Workers: not null } own && own.CodeHash == hash ? null : code, isSubmission: true);
        }

        if (files.PlugIn is { } wanted && wanted.Sha256 != served.Program?.CodeHash)
            throw DescribeMismatch(files, wanted);
        if (served.Program?.Workers is null)
            return null;

        // If a submission names the plug-in of a translated module, that plug-in's worker computes the graph on a GPU.
        var experiment = Parse(files, served);
        var lendsGpu = files.PlugIn is not null
            && experiment.Device is not ("auto" or "cpu")
            && PlugInUse.FindProgram(experiment) is not null;
        return lendsGpu || PlugInUse.IsNeeded(experiment) ? cache.Acquire(code: null, isSubmission: true) : null;
    }

    private InputException DescribeMismatch(IncomingFiles files, AnnouncedPlugIn wanted)
    {
        var fault = $"The code differs: the experiment was submitted with a plug-in with SHA-256 {wanted.Sha256}, but this server has "
            + $"{OtherProgramException.Describe(served.Program)}. Restart the server with your plug-in or, for Python, with --accept-code.";
        try
        {
            Parse(files, served);
            return new(fault);
        }
        catch (InputException e)
        {
            // If the model is unknown here, `submit` may send only its parameters.
            return new([.. e.Faults, fault]);
        }
    }

    private LoadedSubmission LoadSetup(IncomingFiles files)
    {
        var experiment = Parse(files, files.Lease?.OpenCatalogue() ?? served);

        // A module that comes as a graph has nothing to do with the server's plug-in.
        if (files.PlugIn is null && experiment.Catalogue.Program is not null && !PlugInUse.IsNeeded(experiment))
            experiment = Parse(files, Catalogue.BuiltIn);
        if (files.LacksVersion)
            experiment = KeepEarlierDefaults(experiment, files);
        experiment = experiment with { Catalogue = experiment.Catalogue with { GraphWorkers = served.GraphWorkers } };
        if (StoredCode.FindModule(experiment) is not null && served.CodeLoader is null)
            throw new InputException("model.kind: a TorchScript module is code; start the server with --accept-code.");
        var target = silo.Trainers.First.Target;
        SubmissionRules.Check(experiment, target);
        SubmittedSamples.Check(experiment, files.SamplesHash);
        var device = DeviceSetup.TargetOf(experiment, target);
        var hasGpuWorkers = device.UsesWorkers;
        if (hasGpuWorkers && PlugInUse.FindProgram(experiment)?.Workers is null)
            experiment = LeaseGraphWorkers(files, experiment);

        // While another plug-in has the GPU, the experiment is validated on the CPU. It then waits in the queue.
        var isGpuBusy = hasGpuWorkers && !silo.Experiments.PlugIns.TryClaimGpus(files.Lease!);
        var setup = MemoryBudget.RetryIfExhausted(() => isGpuBusy
            ? ExperimentSetup.Inspect(experiment with { Device = device.Device })
            : ExperimentSetup.Load(experiment, target));
        if (!isGpuBusy)
            MemoryCheck.CheckMinimum(setup);
        RoundOutputs.CheckSize(setup);
        BestColumn.Check(setup);
        List<string> notes = [.. setup.Notes.Select(files.HideFolder)];
        if (files.PlugIn is null && setup.File.Program is { } program)
            notes.Add($"The submission names no plug-in, so it uses the server's plug-in {OtherProgramException.Describe(program)}.");
        return new(setup, setup.File.Text, notes, hasGpuWorkers, isGpuBusy ? null : setup.Kernels.ToString());
    }

    // A text that an earlier release wrote lacks the values that were its defaults, even if the user has set them.
    private static Experiment KeepEarlierDefaults(Experiment experiment, IncomingFiles files)
    {
        var file = ExperimentFile.ParseUnchecked(files.Text);
        string[] alwaysWritten = ["local.clip_norm", "federation.max_update_norm", "output.checkpoint_seconds"];
        if (alwaysWritten.Any(key => file.Find(key.Split('.')) is null))
            return experiment;
        var stored = ExperimentFile.ParseSubmitted(files.Text, files.Folder, RunOrigin.New.AsStored(), experiment.Catalogue);
        return StoredExperiments.Repeat(experiment, stored, file);
    }

    // The experiment may have come with a Python plug-in that it does not use.
    private Experiment LeaseGraphWorkers(IncomingFiles files, Experiment experiment)
    {
        files.Lease?.Dispose();
        files.Lease = silo.Experiments.PlugIns.AcquireGraphWorkers();
        return experiment with { Catalogue = experiment.Catalogue with { GraphCancellation = files.Lease.Cancellation } };
    }

    private static Experiment Parse(IncomingFiles files, Catalogue catalogue) =>
        ExperimentFile.ParseSubmitted(files.Text, files.Folder, catalogue);
}

/// <summary>A submitted experiment that has passed validation.</summary>
/// <param name="Resolved">Its resolved file.</param>
/// <param name="Notes">What its sender should know, one sentence each.</param>
/// <param name="HasGpuWorkers">Whether Python workers will compute it on GPUs.</param>
/// <param name="Kernels">Its kernel signature, or null if it was validated on another device than it will run on.</param>
internal sealed record LoadedSubmission(RunSetup Setup, string Resolved, IReadOnlyList<string> Notes, bool HasGpuWorkers, string? Kernels);
