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

        if (files.GroupBy(file => file.Name, StringComparer.OrdinalIgnoreCase).FirstOrDefault(group => group.Skip(1).Any()) is { } twice)
            throw new InputException($"attachment {twice.Key}: two attachments have this name.");
    }

    /// <summary>Checks the experiment's demands on the machine.</summary>
    /// <exception cref="InputException">This server does not support them.</exception>
    public static void Check(Experiment experiment, ComputeTarget target)
    {
        List<string> faults = [];
        if (experiment.Device != "auto" && Kind(experiment.Device) != Kind(target.Device))
            faults.Add($"device: this server runs on {target.Device}; use auto or {Kind(target.Device)}.");
        (string Key, bool IsSet)[] files = [("trajectory", experiment.Output.Trajectory), ("state", experiment.Output.State)];
        foreach (var (key, isSet) in files)
        {
            if (isSet)
            {
                faults.Add(
                    $"output.{key}: a server does not store this per-round output; remove the key, or use `starling run` "
                    + "without --server.");
            }
        }

        if (experiment.Catalogue.Algorithms.Named(experiment.Algorithm.Name).IsAsynchronous)
            faults.Add("algorithm.name: a server does not support asynchronous pairwise gossip; use `starling run` without --server.");
        if (experiment.Participation.Kind == "difficulty")
        {
            faults.Add(
                "participation.kind: a server does not support selecting clients by difficulty; use `starling run` without --server.");
        }

        if (experiment.Evaluation.Personalised && experiment.Catalogue.Algorithms.Named(experiment.Algorithm.Name).HasPersonalModels)
        {
            faults.Add(
                $"evaluation.personalised: a server cannot evaluate the personal models of {experiment.Algorithm.Name}, because they stay "
                + "on the clients; use `starling run` without --server.");
        }

        if (faults.Count > 0)
            throw new InputException(faults);
    }

    /// <summary>Checks what only the model tells.</summary>
    /// <returns>The same experiment.</returns>
    /// <exception cref="InputException">A server does not support it.</exception>
    public static RunSetup Checked(RunSetup setup) =>
        setup is { HasPersonalPart: true, IsGossip: false, Experiment.Evaluation.Personalised: true }
            ? throw new InputException(
                "evaluation.personalised: a server cannot evaluate personal parameters, because they stay on the clients; "
                + "use `starling run` without --server.")
            : setup;

    private static ApiProblem TooMuch(string message) => new(ProblemKind.Limit, message);

    // The server chooses the GPU of each client.
    private static string Kind(string device) => device.Split(':')[0];
}
