using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;

namespace Starling.Python;

/// <summary>A user's file of Python: its classes as words of the experiment file, and the processes that compute with them.</summary>
internal sealed class PythonProgram : IDisposable
{
    /// <summary>
    /// The version of the workers' behaviour, which a run's manifest records. Workers of version 1, which is not recorded, seeded only
    /// PyTorch, left an algorithm's <c>server</c> unseeded, and did not follow parameters that user code had moved.
    /// </summary>
    public const int WorkerVersion = 2;

    private readonly string _path;
    private readonly List<PythonProcess> _idle = [];
    private readonly ConditionalWeakTable<ParameterLayout, PythonModel> _models = [];
    private readonly PythonKinds _kinds;
    private readonly ModelWorkers _workers;
    private readonly PythonGpus _gpus;

    /// <summary>Starts a first process, which runs the file.</summary>
    /// <param name="path">Full path of the file.</param>
    /// <exception cref="InputException">There is no Python with PyTorch, or the file has a fault.</exception>
    public PythonProgram(string path)
    {
        (_path, _workers) = (path, new(gpu => gpu is null ? Take(null) : new(path, gpu)));
        _gpus = new(_workers);
        (var content, Signature) = Checked(process => (process.Ask("describe"), process.Ask("signature").GetString()!));
        _kinds = new(this, content, isEarlier: false);
        var folder = Path.GetDirectoryName(path)!;
        var imports = PythonDefinition.Texts(content.GetProperty("imports"));
        var hash = HashOf([path, .. imports.Select(name => Path.Combine(folder, name))]);
        var source = new ProgramSource(Path.GetFileName(path), path, hash)
        {
            Imports = imports,
            Shadowed = _kinds.Shadowed,
            ImportedAlgorithms = _kinds.ImportedAlgorithms,
            RequireGpus = gpus => _gpus.Describe(gpus),
        };
        Source = source with
        {
            WorkerVersion = WorkerVersion,
            Earlier = new(() => new PythonKinds(this, content, isEarlier: true).AddTo(Catalogue.BuiltIn) with { Program = source }),
        };
    }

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
        // Norms and inner products are summed in another order on a GPU.
        Dependencies = model.Gpus.Count == 0 ? Signature
            : $"{Signature}; cuda {_gpus.Describe(model.Gpus)}{(model.KeepsVectorsOnGpu ? ", with vectors" : "")}",
        Place = model.KeepsVectorsOnGpu ? values => _gpus.Place(model.Gpus[0], values) : null,
        GpuIdleShare = model is { Gpus.Count: > 0, KeepsVectorsOnGpu: false } ? model.Load.IdleShare : null,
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
        var isLimited = model is { IsTask: true } or { Gpus.Count: > 0 };
        var process = isLimited ? _workers.Take(model!) : Take(model);
        try
        {
            if (process.Gpu is null)
                return work(process);
            _gpus.Open(process);
            var start = Stopwatch.GetTimestamp();
            var result = work(process);
            model!.Load.Add(start);
            return result;
        }
        finally
        {
            if (isLimited)
            {
                _workers.Return(process);
            }
            else if (process.IsIdle)
            {
                lock (_idle)
                    _idle.Add(process);
            }
            else
            {
                process.Dispose();
            }
        }
    }

    public void Dispose()
    {
        _idle.ForEach(process => process.Dispose());
        _workers.Dispose();
    }

    private PythonProcess Take(PythonModel? model)
    {
        lock (_idle)
        {
            var place = _idle.FindLastIndex(process => process.Model == model);
            place = place < 0 ? _idle.Count - 1 : place;
            if (place >= 0)
            {
                var process = _idle[place];
                _idle.RemoveAt(place);
                return process;
            }
        }

        return new(_path);
    }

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

    private static string HashOf(IReadOnlyList<string> files)
    {
        if (files.Count == 1)
            return Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(files[0])));
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files)
            hash.AppendData(SHA256.HashData(File.ReadAllBytes(file)));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }
}
