using System.Collections.Concurrent;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Starling.Python.Workers;

/// <summary>All processes of one Python plug-in. Each imports the source code that the first one imported.</summary>
internal abstract class WorkerPool : IDisposable, IReportsOpenedFiles
{
    private static readonly TimeSpan _serverIdleTime = TimeSpan.FromSeconds(3);

    // A study loads its module again for each run. A run that is longer than this loses little by importing PyTorch again.
    private static readonly TimeSpan _commandIdleTime = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly List<PythonProcess> _started = [];
    private readonly List<PythonProcess> _idle = [];
    private readonly ConditionalWeakTable<PythonProcess, WorkerFiles> _workerFiles = [];
    private readonly ConcurrentDictionary<CancellationToken, Action<IReadOnlyList<OpenedFile>>> _fileWatchers = [];
    private readonly Timer _idleTimer;
    private PlugInDescription? _description;
    private bool _isDisposed;

    /// <summary>Creates a pool without starting a process.</summary>
    /// <param name="path">Full path of the plug-in's file.</param>
    /// <param name="origin">Where the plug-in comes from.</param>
    /// <param name="code">The contents of its files, or null to let the first worker read them.</param>
    protected WorkerPool(string path, PlugInOrigin origin, PlugInCode? code)
    {
        Path = path;
        Origin = origin;
        Code = code;
        Opened = origin == PlugInOrigin.Command ? new(System.IO.Path.GetDirectoryName(path)!) : null;
        Limited = new(gpu => gpu is null ? TakeUnlimited(null) : StartWorker(gpu));
        Portable = new(() => StartWorker(gpu: null, isPortable: true));
        _idleTimer = new(_ => EndIdleWorkers());
    }

    public event EventHandler? KillingGpuWorker;

    public event EventHandler<CancellationToken>? VectorsLost;

    public string Path { get; }

    /// <summary>Whether a worker without a GPU waits for further calls. The default is true.</summary>
    public bool KeepsCpuWorkers { get; init; } = true;

    /// <summary>The loaders of each task's worker, or null to choose them by the cores and the environment.</summary>
    public LoaderCount? Loaders { get; init; }

    /// <summary>The GPU that the workers use for cuda:0, or null if a device means what it says.</summary>
    public GpuPlace? Place { get; init; }

    /// <summary>What the workers have imported. A server records none, because submitters can download a run's files.</summary>
    public ImportedFiles Imported { get; init; } = new();

    /// <summary>The other files that the workers have read. Null on a server, which uses <see cref="WatchFiles"/>.</summary>
    public OpenedFiles? Opened { get; init; }

    /// <summary>The workers that hold a task or use a GPU.</summary>
    public ModelWorkers Limited { get; }

    /// <summary>The worker that creates the initial values of translated modules.</summary>
    public PortableWorker Portable { get; }

    /// <summary>The last probe of a task. An experiment is loaded more than once, and creating its model may take minutes.</summary>
    public TaskFindings? LastProbe { get; set; }

    /// <summary>The pool that describes the plug-in and lends the workers that need no GPU and hold no task, or null.</summary>
    protected WorkerPool? Parent { get; init; }

    protected PlugInOrigin Origin { get; }

    protected PlugInCode? Code { get; private set; }

    /// <summary>Imports the plug-in, unless that has been done, and returns what it defines.</summary>
    public PlugInDescription Describe(PythonProgram program)
    {
        _description ??= Parent?.Describe(program) ?? program.Checked(ReadDescription);
        Code ??= _description.Code;
        return _description;
    }

    public void WatchFiles(Action<IReadOnlyList<OpenedFile>> report, CancellationToken experiment)
    {
        _fileWatchers[experiment] = report;
        experiment.Register(() => _fileWatchers.TryRemove(experiment, out _));
    }

    /// <summary>Waits for a worker that nobody else uses until the lease is disposed.</summary>
    /// <param name="model">The model that the work needs, if any. A worker that has it is preferred.</param>
    /// <param name="cancellation">The token of the experiment.</param>
    public WorkerLease Lease(PythonModel? model, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        if (model is { IsTask: true } or { Gpus.Count: > 0 })
            return CreateLease(Limited.Take(model, cancellation), Limited.Return, cancellation);
        return Parent?.Lease(model, cancellation) ?? CreateLease(TakeUnlimited(model), ReturnUnlimited, cancellation);
    }

    /// <summary>Ends the workers that stay unused for a while, because a translated module needs none.</summary>
    public void EndIdleWorkersSoon()
    {
        lock (_lock)
        {
            if (!_isDisposed)
                _idleTimer.Change(Origin == PlugInOrigin.Command ? _commandIdleTime : _serverIdleTime, Timeout.InfiniteTimeSpan);
        }
    }

    public void RetireWorkers()
    {
        // Idle workers end first, because a retired one is killed and would not run the plug-in's exit handlers.
        Limited.EndIdle(_ => true);
        Portable.EndIfIdle();
        lock (_lock)
        {
            _idle.ForEach(process => process.Dispose());
            _idle.Clear();
            _started.ForEach(process => process.Retire());
            LastProbe = null;
        }

        // A worker may have been returned in between.
        Limited.EndIdle(_ => true);
    }

    public bool TryReleaseGpus() => Limited.EndIdle(process => process.Gpu is not null);

    public void Dispose()
    {
        lock (_lock)
            _isDisposed = true;
        _idleTimer.Dispose();
        RetireWorkers();
        lock (_lock)
            _started.ForEach(process => process.Kill());
    }

    private PlugInDescription ReadDescription(PythonProcess process)
    {
        var content = process.Ask(WorkerCall.DescribePlugIn());
        var sources = process.Ask(WorkerCall.ListSources());
        Code ??= new(sources.GetProperty("files").Deserialize<PlugInFile[]>(JsonSerializerOptions.Web)!);
        var signature = process.Ask(WorkerCall.ReadSignature()).GetString()!;
        var hash = NotebookFile.ComputeHash(Code) ?? sources.GetProperty("sha256").GetString()!;
        return new(content, signature, Code, hash);
    }

    private WorkerLease CreateLease(PythonProcess process, Action<PythonProcess> giveBack, CancellationToken experiment)
    {
        if (!_fileWatchers.TryGetValue(experiment, out var report) || !_workerFiles.TryGetValue(process, out var files))
            return new(process, giveBack, experiment);
        var earlier = files.TakeNew(report);
        return new(process, ReturnAndReport, experiment);

        // The report may wait for storage, so the worker is returned first.
        void ReturnAndReport(PythonProcess returned)
        {
            OpenedFile[] opened = [.. earlier, .. files.TakeNew(report)];
            giveBack(returned);
            report(opened);
        }
    }

    private bool TryReportLostVectors(CancellationToken experiment)
    {
        var handler = VectorsLost;
        handler?.Invoke(this, experiment);
        return handler is not null;
    }

    private void EndIdleWorkers()
    {
        Portable.EndIfIdle();
        lock (_lock)
        {
            // A worker that trains another experiment is idle only between two calls.
            foreach (var process in _idle.FindAll(idle => Stopwatch.GetElapsedTime(idle.LastAnswer) > _serverIdleTime / 2))
            {
                _idle.Remove(process);
                process.Dispose();
            }
        }
    }

    private PythonProcess TakeUnlimited(PythonModel? model)
    {
        lock (_lock)
        {
            var process = _idle.FindLast(idle => idle.Model == model) ?? _idle.LastOrDefault();
            if (process is null)
                return StartWorker(gpu: null);
            _idle.Remove(process);
            return process;
        }
    }

    private void ReturnUnlimited(PythonProcess process)
    {
        lock (_lock)
        {
            if (process.IsReusable && KeepsCpuWorkers)
                _idle.Add(process);
            else
                process.Dispose();
        }
    }

    private PythonProcess StartWorker(int? gpu, bool isPortable = false)
    {
        lock (_lock)
        {
            if (_isDisposed)
                throw new OperationCanceledException("The plug-in has been unloaded.");
            var preamble = WorkerStart.CreatePreamble(Code, Imported, Origin, hasGpu: gpu is not null);
            var files = Opened is null ? new WorkerFiles(System.IO.Path.GetDirectoryName(Path)!) : null;
            var process = new PythonProcess(new(WorkerStart.Run(Path, gpu, Origin, isPortable, Place), preamble), gpu)
            {
                OnFindings = files is null ? findings => FileFindings.Record(findings, Imported, Opened!) : files.Record,
                OnVectorsLost = TryReportLostVectors,
                OnOverdue = gpu is null ? null : () => KillingGpuWorker?.Invoke(this, EventArgs.Empty),
            };
            if (files is not null)
                _workerFiles.Add(process, files);
            _started.RemoveAll(other => other.IsDisposed);
            _started.Add(process);
            return process;
        }
    }
}

/// <summary>What the first worker reports about a plug-in.</summary>
/// <param name="Content">Its classes and functions.</param>
/// <param name="Signature">The versions of Python and PyTorch, and the instruction set.</param>
/// <param name="Code">Its files.</param>
/// <param name="Sha256">The hash that a run's manifest records.</param>
internal sealed record PlugInDescription(JsonElement Content, string Signature, PlugInCode Code, string Sha256);

/// <summary>A worker's report on a task, and the text that identifies the task with its options and data.</summary>
internal sealed record TaskFindings(string Text, JsonElement Report);
