namespace Starling.Server.Api;

/// <summary>The plug-in that the sender of an experiment expects it to run with.</summary>
/// <param name="Sha256">The hash of its code.</param>
/// <param name="Archive">The name of the attachment with the code, or null if the server must have it already.</param>
internal sealed record AnnouncedPlugIn(string Sha256, string? Archive)
{
    /// <summary>The hashes of the files that its import has read on the sender's machine, or null if none was sent.</summary>
    public IReadOnlyDictionary<string, string>? OpenedFiles { get; init; }

    /// <summary>Checks a header before any attachment is received. Returns null if it names no plug-in.</summary>
    /// <param name="served">The server's catalogue.</param>
    /// <exception cref="InputException">The fields are malformed, or the server does not accept code from this caller.</exception>
    public static AnnouncedPlugIn? From(Protos.V1.SubmitHeader header, Catalogue served, Caller? caller)
    {
        if (header is { ProgramSha256: "", ProgramAttachment: "" })
            return null;
        if (!PlugInCode.IsHash(header.ProgramSha256))
            throw new InputException("program_sha256: expected 64 lower-case hexadecimal digits.");
        var plugIn = new AnnouncedPlugIn(header.ProgramSha256, Archive: null) { OpenedFiles = ReadOpenedFiles(header) };
        if (header.ProgramAttachment == "")
            return plugIn;
        if (served.CodeLoader is null)
            throw new InputException("plug-in: this server does not accept code; start it with `starling serve --accept-code`.");

        if (caller is not { Role: Role.Admin })
            throw new ApiProblem(ProblemKind.Forbidden, "Submitting code requires an administrator's token; pass it with --token-file.");
        var archive = header.Attachments.FirstOrDefault(file => file.Name == header.ProgramAttachment)
            ?? throw new InputException("program_attachment: no attachment has this name; list the archive in the header.");
        return archive.Length <= PlugInArchive.MaxArchiveBytes
            ? plugIn with { Archive = archive.Name }
            : throw new InputException(PlugInArchive.TooLarge);
    }

    private static Dictionary<string, string>? ReadOpenedFiles(Protos.V1.SubmitHeader header)
    {
        var files = header.OpenedFiles;
        if (files.Count > OpenedFile.MaxSubmitted)
            throw new InputException($"opened_files: there are {files.Count} entries, but the maximum is {OpenedFile.MaxSubmitted}.");
        if (!files.All(file => OpenedFile.IsSubmittable(file.Key, file.Value)))
        {
            throw new InputException(
                $"opened_files: a name must have 1 to {OpenedFile.MaxNameLength} printable characters, and its value must be 64 "
                + "lower-case hexadecimal digits or 'missing'.");
        }

        return files.Count == 0 ? null : files.ToDictionary();
    }
}
