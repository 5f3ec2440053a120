using System.Security.Cryptography;
using Google.Protobuf;
using Starling.Protos.V1;

namespace Starling.Client.Remote;

/// <summary>The messages that submit an experiment: the resolved experiment file, and the files it names as inputs/NAME.</summary>
internal static class SubmitMessages
{
    private const int ChunkBytes = 1 << 20;

    /// <summary>The messages to send. Files are read as they are sent.</summary>
    public static IEnumerable<SubmitRequest> Create(ResolvedFile file)
    {
        var header = new SubmitHeader { Experiment = file.Text };
        header.Attachments.Add(file.Inputs.Select(Announce));
        yield return new() { Header = header };
        foreach (var input in file.Inputs)
        {
            using var content = input.Open();
            var chunk = new byte[ChunkBytes];
            while (content.ReadAtLeast(chunk, chunk.Length, throwOnEndOfStream: false) is > 0 and var read)
                yield return new() { Chunk = ByteString.CopyFrom(chunk, 0, read) };
        }
    }

    private static Attachment Announce(ResolvedInput input)
    {
        using var content = input.Open();
        return new() { Name = input.Name, Length = (ulong)content.Length, Sha256 = ByteString.CopyFrom(SHA256.HashData(content)) };
    }
}
