namespace Starling.Client.Remote;

/// <summary>Sends checked experiment files to a server.</summary>
internal static class FileSubmission
{
    /// <summary>Sends the experiment to a server; what that finds wrong gets its place in its file.</summary>
    public static async Task<Protos.V1.Experiment> SubmitAsync(
        this CheckedFile file, ServerConnection server, CancellationToken cancellation)
    {
        using var fitted = new FittedFiles(server);
        try
        {
            return await server.Submit(await fitted.Resolve(file.Experiment, cancellation), cancellation);
        }
        catch (InputException e)
        {
            throw file.FoundByServer(e);
        }
    }

    /// <summary>Sends experiments to a server, which takes all or none.</summary>
    /// <exception cref="InputException">It found faults; all faults of all files.</exception>
    public static async Task<IReadOnlyList<Protos.V1.Experiment>> SubmitAsync(
        IReadOnlyList<CheckedFile> files, ServerConnection server, CancellationToken cancellation)
    {
        if (files is [var only])
            return [await only.SubmitAsync(server, cancellation)];
        using var fitted = new FittedFiles(server);
        var resolved = await fitted.Resolve(files.Select(file => file.Experiment), cancellation);
        var submitted = await server.SubmitAll(resolved, cancellation);
        ThrowFaults(files, submitted);
        return [.. submitted.Select(answer => answer.Experiment)];
    }

    /// <summary>Rejects a server that would train the experiments with other C# code than this process has.</summary>
    public static async Task CompareBuildsAsync(IReadOnlyList<CheckedFile> files, ServerConnection server, CancellationToken cancellation)
    {
        var builds = BuildCheck.CreateForCommand(server);
        foreach (var file in files)
            await builds.CompareAsync(file.Experiment, cancellation);
    }

    /// <summary>Has a server read experiments that it is given later, one after another.</summary>
    /// <exception cref="InputException">It found faults; all faults of all files.</exception>
    public static async Task CheckAsync(IReadOnlyList<CheckedFile> files, ServerConnection server, CancellationToken cancellation)
    {
        using var fitted = new FittedFiles(server);
        var resolved = await fitted.Resolve(files.Select(file => file.Experiment), cancellation);
        ThrowFaults(files, await server.CheckAll(resolved, cancellation));
    }

    private static void ThrowFaults(IReadOnlyList<CheckedFile> files, IReadOnlyList<Protos.V1.Submitted> answers)
    {
        string[] faults =
        [
            .. files.Zip(answers).Where(pair => pair.Second.Faults.Count > 0)
                .SelectMany(pair => pair.First.FoundByServer(new InputException([.. pair.Second.Faults])).Faults),
        ];
        if (faults.Length > 0)
            throw new InputException(faults);
    }

    private static InputException FoundByServer(this CheckedFile file, InputException failure)
    {
        var named = ExperimentPlaces.Name(failure, file.Path, file.Sets);
        return ServerFaults.NameUnknownKind(failure.Faults) && file.Experiment.Catalogue.Program is { } program
            ? new([.. named.Faults, $"{file.Path}: the server also needs the plug-in; start it with `starling serve {program.Name}`."])
            : named;
    }
}
