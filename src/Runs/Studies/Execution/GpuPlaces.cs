namespace Starling.Runs.Studies.Execution;

/// <summary>
/// The Python workers of a study with <c>--gpus</c>. Each entry of the list is a place that trains one run at a time in its own worker. A
/// run's keys, and so its hash, do not depend on its place. Disposing it ends the workers.
/// </summary>
internal sealed class GpuPlaces : IDisposable
{
    private const int MaxCount = 256;

    private readonly List<IPlugInWorkers> _workers = [];
    private readonly Catalogue[] _catalogues;

    /// <summary>Creates the places without starting a worker on a GPU.</summary>
    /// <param name="gpus">The GPU of each place, counted within <c>CUDA_VISIBLE_DEVICES</c>.</param>
    /// <param name="catalogue">The study's catalogue.</param>
    /// <exception cref="InputException">The list is empty or too long, or has a negative index.</exception>
    public GpuPlaces(IReadOnlyList<int> gpus, Catalogue catalogue)
    {
        if (gpus.Count is 0 or > MaxCount || gpus.Any(gpu => gpu < 0))
            throw RejectList(string.Join(',', gpus));
        var places = gpus.Select(gpu => new GpuPlace(gpu, gpus.Count(other => other == gpu), gpus.Count));
        _catalogues = [.. places.Select(place => OpenCatalogue(catalogue, place))];
    }

    /// <summary>The catalogue of each place. Load the arms with the first, so that no further worker occupies a GPU.</summary>
    public IReadOnlyList<Catalogue> Catalogues => _catalogues;

    /// <summary>Parses the value of <c>--gpus</c>, such as 0,0,1.</summary>
    /// <exception cref="InputException">An entry is not an index.</exception>
    public static int[] ParseList(string text) => Array.ConvertAll(
        text.Split(',', StringSplitOptions.TrimEntries),
        entry => int.TryParse(entry, NumberStyles.None, CultureInfo.InvariantCulture, out var gpu) ? gpu : throw RejectList(text));

    /// <summary>Checks that the places can train an arm. An arm on the CPU is accepted beside the others.</summary>
    /// <exception cref="InputException">They cannot.</exception>
    public static void CheckArm(Experiment experiment)
    {
        if (experiment.HasExternalClients)
            throw new InputException("--gpus: external clients serve one run at a time, on a server; remove the option.");
        if (ComputeTarget.GpusOf(experiment.Device) is not ([] or [0]))
            throw new InputException($"--gpus: the list chooses the GPUs, but device is '{experiment.Device}'; add --set device=cuda.");
        if (DeviceSetup.TargetOf(experiment, target: null).UsesTensors)
        {
            throw new InputException(
                $"--gpus: the option needs Python workers, but {experiment.Model.Kind} trains on the CUDA build's libtorch; "
                + "remove the option, or use a build without StarlingDevice=cuda.");
        }
    }

    /// <summary>Checks that an arm uses a GPU, that each GPU works, and that all are of one model.</summary>
    /// <exception cref="InputException">One of these does not hold.</exception>
    public void CheckGpus(IEnumerable<Experiment> arms)
    {
        var arm = arms.FirstOrDefault(DeviceSetup.UsesGpu)
            ?? throw new InputException("--gpus: no arm trains on a GPU; add --set device=cuda, or remove the option.");
        var models = new SortedDictionary<int, string>();
        foreach (var catalogue in _catalogues.DistinctBy(one => one.GpuPlace!.Gpu))
            models[catalogue.GpuPlace!.Gpu] = DescribeGpu(arm with { Catalogue = catalogue });
        if (models.Values.Distinct().Count() == 1)
            return;
        var list = string.Join("; ", models.Select(gpu => $"GPU {gpu.Key} is {gpu.Value}"));
        throw new InputException($"--gpus: results would depend on which GPU trains a run ({list}); list GPUs of one model.");
    }

    /// <summary>Returns a run with the workers of a place, unless it trains on the CPU.</summary>
    public PlannedRun AssignRun(PlannedRun run, int place) =>
        DeviceSetup.UsesGpu(run.Experiment) ? run with { Experiment = run.Experiment with { Catalogue = _catalogues[place] } } : run;

    public void Dispose() => _workers.ForEach(workers => workers.Dispose());

    private static InputException RejectList(string text) =>
        new($"--gpus: expected 1 to {MaxCount} GPU indices, one for each run at a time, such as 0,0,1; got '{text}'.");

    private static string DescribeGpu(Experiment arm)
    {
        try
        {
            return GpuRoutes.RequireWorkers(arm.Catalogue, PlugInUse.FindProgram(arm), "cuda:0");
        }
        catch (InputException e)
        {
            throw new InputException([.. e.Faults, $"--gpus: GPU {arm.Catalogue.GpuPlace!.Gpu} cannot be used; remove it from the list."]);
        }
    }

    // The catalogue has no token, because an interrupted run still needs its worker to write a checkpoint.
    private Catalogue OpenCatalogue(Catalogue shared, GpuPlace place)
    {
        var graphs = CreateWorkers(shared.GraphWorkers, place);
        var plugIn = CreateWorkers(shared.Program?.Workers, place);
        var own = plugIn?.OpenCatalogue(CancellationToken.None) ?? shared;
        return own with { GraphWorkers = graphs, GpuPlace = place };
    }

    private IPlugInWorkers? CreateWorkers(IPlugInWorkers? shared, GpuPlace place)
    {
        if (shared is null)
            return null;
        _workers.Add(shared.CreateOnGpu(place));
        return _workers[^1];
    }
}
