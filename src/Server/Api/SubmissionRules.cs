namespace Starling.Server.Api;

/// <summary>Limits of a server on submissions, beyond the rules of every experiment.</summary>
internal static class SubmissionRules
{
    private const int MaxText = 1 << 20;
    private const int HashBytes = 32;

    /// <summary>Checks the announced files, before any is received.</summary>
    /// <exception cref="InputException">A name or hash is malformed.</exception>
    /// <exception cref="ApiProblem">A limit is exceeded.</exception>
    public static void Check(string text, IReadOnlyList<AnnouncedFile> files, ServerOptions limits)
    {
        if (text.Length > MaxText)
            throw TooMuch("The experiment file is larger than 1 MiB.");
        if (files.Count > limits.MaxAttachments)
            throw TooMuch($"The submission has {files.Count} attachments, but the maximum is {limits.MaxAttachments}.");
        long total = 0;
        foreach (var file in files)
        {
            InputName.Require(file.Name);
            if (file.Sha256.Length != HashBytes)
                throw new InputException($"attachment {file.Name}: a SHA-256 has 32 bytes, not {file.Sha256.Length}.");
            if (file.Length < 0 || file.Length > limits.MaxAttachmentBytes - total)
            {
                throw TooMuch($"attachment {file.Name}: the total size of the attachments exceeds the maximum of "
                    + $"{limits.MaxAttachmentBytes} bytes.");
            }

            total += file.Length;
        }

        var byName = files.GroupBy(file => ResolvedFile.SimplifyName(file.Name), StringComparer.OrdinalIgnoreCase);
        if (byName.FirstOrDefault(group => group.Skip(1).Any()) is { } twice)
            throw new InputException($"attachment {twice.Key}: two attachments have this name.");
    }

    /// <summary>Checks the experiment's demands on the machine.</summary>
    /// <exception cref="InputException">This server does not support them.</exception>
    public static void Check(Experiment experiment, ComputeTarget target)
    {
        List<string> faults = [];
        var model = experiment.Catalogue.Models.Named(experiment.Model.Kind);
        var choosesDevice = model.IsInPython || model.IsTranslated || model.IsBuiltInGraph;
        var device = choosesDevice ? DeviceSetup.TargetOf(experiment, target).Device : target.Device;
        if (experiment.Device != "auto" && Kind(experiment.Device) != Kind(device))
        {
            faults.Add($"device: this server runs on {device}; use auto or {Kind(device)}.");
            var hasOnlyWorkerGpus = !target.UsesTensors && ComputeTarget.GpusOf(target.WorkerDevices ?? "cpu").Length > 0;
            if (hasOnlyWorkerGpus && !model.IsInPython && GpuRoutes.FindObstacle(experiment) is { } obstacle)
                faults.Add($"device: {obstacle}.");
        }

        var algorithm = experiment.Catalogue.Algorithms.Named(experiment.Algorithm.Name);
        var hasExternalClients = experiment.HasExternalClients;
        if (hasExternalClients && experiment.Output.State && algorithm.Kind != AlgorithmKind.Gossip)
            faults.Add("output.state: external clients keep their states private, so the server cannot report them; remove this key.");
        if (hasExternalClients && algorithm.IsAsynchronous)
        {
            var key = experiment.Federation.TestBed ? "federation.test_bed" : "data.external_clients";
            faults.Add(
                $"{key}: {algorithm.Name} exchanges models in simulated time, which external nodes cannot "
                + "follow; remove this key, or use a synchronous algorithm.");
        }

        if (faults.Count > 0)
            throw new InputException(faults);
    }

    private static ApiProblem TooMuch(string message) => new(ProblemKind.Limit, message);

    // The server chooses the GPU of each client.
    private static string Kind(string device) => device.Split(':')[0];
}
