using System.Runtime.CompilerServices;

namespace Starling.Python;

/// <summary>
/// A Python plug-in as one command, or one experiment of a server, uses it: its catalogue entries, their cached datasets, and their calls
/// to workers.
/// </summary>
internal sealed class PythonProgram : IDisposable
{
    private readonly ConditionalWeakTable<ParameterLayout, PythonModel> _models = [];
    private readonly PythonKinds _kinds;
    private readonly CancellationToken _cancellation;
    private readonly PythonGpus _gpus;

    /// <summary>Starts a first process, which runs the file.</summary>
    /// <param name="path">Full path of the file.</param>
    /// <exception cref="InputException">There is no Python with PyTorch, or the file has a fault.</exception>
    public PythonProgram(string path)
        : this(new WorkerPool(path, PlugInOrigin.Command), CancellationToken.None)
    {
    }

    /// <summary>Uses the processes of a pool, which other experiments may share.</summary>
    /// <param name="pool">The processes.</param>
    /// <param name="cancellation">Cancels all waits for a worker, and all calls.</param>
    /// <exception cref="InputException">There is no Python with PyTorch, or the file has a fault.</exception>
    public PythonProgram(WorkerPool pool, CancellationToken cancellation)
    {
        Pool = pool;
        _cancellation = cancellation;
        _gpus = new(pool.Limited, cancellation);
        var description = pool.Describe(this);
        var content = description.Content;
        Signature = description.Signature;
        HasPortableFork = content.TryGetProperty("has_portable_fork", out var hasFork) && hasFork.GetBoolean();
        _kinds = new(this, content);
        Source = new ProgramSource(description.Code.Name, pool.Path, description.Sha256)
        {
            Code = description.Code,
            Workers = pool,
            Imported = pool.Imported,
            Opened = pool.Opened,
            PythonSignature = Signature,
            Classes = _kinds.Classes,
            Shadowed = _kinds.Shadowed,
            ImportedAlgorithms = _kinds.ImportedAlgorithms,
            CreateGraphModel = (graph, task, initial) => PythonGraphModel.Create(this, graph, task, initial),
            RequireGpus = gpus => _gpus.Describe(gpus),
            WorkerVersion = PlugInRun.NewestVersion,
        };
    }

    public WorkerPool Pool { get; }

    /// <summary>Whether the first worker has started a fork that can do the job of the <see cref="PortableWorker"/>.</summary>
    public bool HasPortableFork { get; }

    /// <summary>The file, and those beside it that it reads code from.</summary>
    public ProgramSource Source { get; }

    /// <summary>The versions of Python and PyTorch and the instruction set, on which bit-identical results depend.</summary>
    public string Signature { get; }

    /// <summary>Adds the file's classes and functions to what experiment files may name.</summary>
    public Catalogue AddTo(Catalogue catalogue) => _kinds.AddTo(catalogue);

    /// <summary>Completes a model with what its results depend on, and with the place of its vectors.</summary>
    /// <exception cref="InputException">One of its GPUs cannot be used.</exception>
    public Architecture OnDevices(PythonModel model, Architecture architecture) => architecture with
    {
        Dependencies = Signature + DescribeGpus(model) + DescribePrecision(model, architecture.Layout.Dim - model.BufferDim),
        Place = model.KeepsVectorsOnGpu ? values => _gpus.Place(model, values) : null,
        CheckSaved = (x, data) => new PythonNetwork(this, model, x.Length - model.BufferDim).CheckSaved(x, data),
        GpuIdleShare = model.Gpus.Count > 0 ? model.Load.IdleShare : null,
    };

    /// <summary>Records that a layout is that of one of the file's modules.</summary>
    public void Register(ParameterLayout layout, PythonModel model) => _models.Add(layout, model);

    /// <summary>The file's module that a problem trains; null where the model is one of the engine's.</summary>
    public PythonModel? ModelOf(Problem problem) =>
        _models.TryGetValue(problem.Parts?.Layout.Model ?? problem.Layout, out var model) ? model : null;

    /// <summary>Does something with a process that nobody else uses meanwhile.</summary>
    /// <param name="model">The model that it is about: a process that has it is taken before others.</param>
    /// <param name="work">What to do.</param>
    /// <exception cref="StarlingException">The user's code failed, or the process ended.</exception>
    public T With<T>(PythonModel? model, Func<PythonProcess, T> work)
    {
        if (NestedCalls.FindWorker(model) is { } waiting)
            return work(waiting);
        using var lease = Pool.Lease(model, _cancellation);
        var process = lease.Process;
        process.Run = model?.Run;
        try
        {
            if (process.Gpu is null)
                return work(process);
            _gpus.Open(process);
            var result = work(process);
            model!.Load.Add(process);
            return result;
        }
        catch (StarlingException) when (_cancellation.IsCancellationRequested)
        {
            throw new OperationCanceledException(_cancellation);
        }
    }

    /// <summary>Ends all processes of the pool.</summary>
    public void Dispose() => Pool.Dispose();

    /// <summary>The same before the first round, when what is wrong with the file is a fault of the input.</summary>
    /// <param name="work">What to do.</param>
    /// <param name="model">The model that it is about, if any.</param>
    /// <exception cref="InputException">The user's code failed, or the process ended.</exception>
    public T Checked<T>(Func<PythonProcess, T> work, PythonModel? model = null)
    {
        try
        {
            return With(model, work);
        }
        catch (StarlingException e) when (e is not InputException)
        {
            throw new InputException(e.Message);
        }
    }

    // Norms and inner products are summed in another order on a GPU.
    private string DescribeGpus(PythonModel model)
    {
        if (model.Gpus.Count == 0)
            return "";
        var checksums = model.HashesOnGpu ? ", with checksums" : "";
        var vectors = model.KeepsVectorsOnGpu ? ", with vectors" : "";
        return $"; cuda {_gpus.Describe(model.Gpus)}{checksums}{vectors}";
    }

    // The plug-in may set flags while it creates the model.
    private string DescribePrecision(PythonModel model, int dim) => model.Precision is null ? "" : Checked(process =>
    {
        process.Prepare(model, dim, vectors: 2, others: 0);
        return $"; {process.Ask(WorkerCall.DescribePrecision()).GetString()}";
    }, model);
}
