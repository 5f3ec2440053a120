namespace Starling.Python;

/// <summary>The catalogue entries of a Python plug-in and their cached datasets, for one command or one experiment of a server.</summary>
internal sealed class PythonPlugIn : IDisposable
{
    private readonly PythonKinds _kinds;

    /// <summary>Starts a first process, which runs the file with this full path.</summary>
    public PythonPlugIn(string path)
        : this(new PlugInWorkers(path, PlugInOrigin.Command), CancellationToken.None)
    {
    }

    /// <inheritdoc cref="PythonProgram(WorkerPool, CancellationToken)"/>
    public PythonPlugIn(PlugInWorkers pool, CancellationToken cancellation)
    {
        var program = new PythonProgram(pool, cancellation);
        var description = program.Description;
        _kinds = new(program, description.Content);
        Source = new(description.Code.Name, pool.Path, description.Sha256)
        {
            Code = description.Code,
            Workers = pool,
            Imported = pool.Imported,
            Opened = pool.Opened,
            PythonSignature = description.Signature,
            Libraries = PythonDefinition.Texts(description.Content.GetProperty("libraries")),
            Classes = _kinds.Classes,
            Helpers = _kinds.Helpers,
            ImportedAlgorithms = _kinds.ImportedAlgorithms,
            CreateGraphModel = (graph, task, initial) => PythonGraphModel.Create(program, graph, task, initial),
            RequireGpus = program.Gpus.Describe,
            WorkerVersion = PlugInRun.NewestVersion,
        };
    }

    /// <summary>The file, and those beside it that it reads code from.</summary>
    public ProgramSource Source { get; }

    /// <summary>Adds the file's classes and functions to what experiment files may name.</summary>
    public Catalogue AddTo(Catalogue catalogue) => _kinds.AddTo(catalogue);

    /// <summary>Ends all processes of the pool.</summary>
    public void Dispose() => Source.Workers!.Dispose();
}
