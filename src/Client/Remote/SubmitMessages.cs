using System.Security.Cryptography;
using Google.Protobuf;
using Starling.Protos.V1;

namespace Starling.Client.Remote;

/// <summary>The messages that submit an experiment: the resolved experiment file, and the files it names as inputs/NAME.</summary>
internal static class SubmitMessages
{
    private const int ChunkBytes = 1 << 20;
    private const string ArchiveName = "starling-plug-in.zip";

    /// <summary>The messages to send. Files are read as they are sent.</summary>
    /// <param name="file">The experiment.</param>
    /// <param name="server">What the server has said about plug-ins. Code is sent only to a server that accepts it.</param>
    /// <exception cref="InputException">The plug-in must be sent, but is too large or has a file outside its folder.</exception>
    public static IEnumerable<SubmitRequest> Create(ResolvedFile file, GetPlugInResponse server)
    {
        var program = file.NeedsProgram || IsWelcome(file.Program, server) ? file.Program : null;
        var header = new SubmitHeader { Experiment = file.Text, ProgramSha256 = program?.CodeHash ?? "", Version = BuildIdentity.Version };
        if (file.NeedsProgram)
            header.OpenedFiles.Add(ListImportHashes(program));
        header.ModuleFindings.Add(file.ModuleFindings);
        header.OverrideNotes.Add(file.OverrideNotes);
        header.Assemblies.Add(file.Assemblies?.ToDictionary() ?? []);
        header.SamplesSha256 = file.SamplesHash ?? "";
        header.Trial = file.Trial?.ToProto();
        var archive = PackCode(program, server);
        if (archive.Length > 0)
        {
            var hash = ByteString.CopyFrom(SHA256.HashData(archive));
            header.Attachments.Add(new Attachment { Name = ArchiveName, Length = (ulong)archive.Length, Sha256 = hash });
            header.ProgramAttachment = ArchiveName;
        }

        header.Attachments.Add(file.Inputs.Select(Announce));
        yield return new() { Header = header };
        foreach (var part in archive.Chunk(ChunkBytes))
            yield return new() { Chunk = ByteString.CopyFrom(part) };
        foreach (var input in file.Inputs)
        {
            using var content = input.Open();
            var chunk = new byte[ChunkBytes];
            while (content.ReadAtLeast(chunk, chunk.Length, throwOnEndOfStream: false) is > 0 and var read)
                yield return new() { Chunk = ByteString.CopyFrom(chunk, 0, read) };
        }
    }

    // Only hashes are sent, because the files may hold secrets.
    private static Dictionary<string, string> ListImportHashes(ProgramSource? program) => (program?.Opened?.ListOpened() ?? [])
        .Where(file => file.IsReadOnImport && OpenedFile.IsSubmittable(file.Name, file.Version))
        .Take(OpenedFile.MaxSubmitted)
        .ToDictionary(file => file.Name, file => file.Version!);

    // A translated module needs no code on the server, but with it the run directory is complete, and `run.model()` finds the class.
    private static bool IsWelcome(ProgramSource? program, GetPlugInResponse server)
    {
        if (program?.Code is not { } code)
            return false;
        return server.ProgramSha256 == code.Sha256 || (server.AcceptsCode && PlugInArchive.FindFault(code) is null);
    }

    // Code that the server has is sent too if possible, so that the experiment survives a restart with another plug-in.
    private static byte[] PackCode(ProgramSource? program, GetPlugInResponse server)
    {
        if (program is not { Workers: not null, Code: { } code } || !server.AcceptsCode)
            return [];
        if (PlugInArchive.FindFault(code) is not { } fault)
            return PlugInArchive.Pack(code);
        return server.ProgramSha256 == code.Sha256 ? [] : throw new InputException(fault);
    }

    private static Attachment Announce(ResolvedInput input)
    {
        using var content = input.Open();
        return new() { Name = input.Name, Length = (ulong)content.Length, Sha256 = ByteString.CopyFrom(SHA256.HashData(content)) };
    }
}
