using System.Text.Unicode;

namespace Starling.Training.Data.Sources;

/// <summary>One file's tokens among those of all.</summary>
/// <param name="Path">The file, for messages.</param>
/// <param name="Client">Whose it is; null: there is no folder.</param>
/// <param name="Start">Its first token.</param>
/// <param name="Length">Number of its tokens.</param>
internal sealed record TextPart(string Path, string? Client, int Start, int Length);

/// <summary>Files of text as numbers.</summary>
/// <param name="Tokens">The tokens of all files, one after the other.</param>
/// <param name="Files">Where each file lies in them.</param>
/// <param name="Characters">What each token stands for, ascending by code point; null: tokens are bytes.</param>
internal sealed record TokenisedText(ushort[] Tokens, IReadOnlyList<TextPart> Files, string[]? Characters)
{
    private const int MostBytes = 500_000_000, CodePoints = 0x110000;

    /// <summary>Number of different tokens V.</summary>
    public int Vocabulary => Characters?.Length ?? 256;

    /// <summary>What tokens are called in messages.</summary>
    public string Unit => Characters is null ? "bytes" : "characters";

    /// <summary>Reads a file, or all files of a folder or zip archive.</summary>
    /// <exception cref="InputException">One is no text, or they are too large.</exception>
    public static TokenisedText Read(string path, bool asBytes)
    {
        var total = 0L;
        var files = ClientFiles.Read(path, (name, file) => Content(name, file, ref total));
        if (asBytes)
            return Join(files, [.. files.Select(file => Array.ConvertAll(file.Content, value => (ushort)value))], null);
        string[] texts = [.. files.Select(file => Decode(file.Path, file.Content))];
        var numbers = new ushort[CodePoints];
        foreach (var character in texts.SelectMany(text => text.EnumerateRunes()))
            numbers[character.Value] = 1;
        int[] found = [.. Enumerable.Range(0, CodePoints).Where(point => numbers[point] > 0)];
        if (found.Length > ushort.MaxValue)
        {
            throw new InputException(
                $"data.tokens: {path} has {found.Length} distinct characters, but the maximum is {ushort.MaxValue}; use byte.");
        }

        for (var token = 0; token < found.Length; token++)
            numbers[found[token]] = (ushort)token;
        var tokens = Array.ConvertAll(texts, text => text.EnumerateRunes().Select(character => numbers[character.Value]).ToArray());
        return Join(files, tokens, Array.ConvertAll(found, char.ConvertFromUtf32));
    }

    private static byte[] Content(string path, Stream file, ref long total)
    {
        var (text, buffer) = (TextFile.Open(path, file, "text", "save it as plain text"), new byte[1 << 16]);
        using var content = new MemoryStream();
        while (text.Read(buffer) is > 0 and var count)
        {
            if ((total += count) > MostBytes)
                throw new InputException($"data.path: with {path}, the text exceeds {MostBytes / 1_000_000} MB; use only part of it.");
            content.Write(buffer, 0, count);
        }

        return content.ToArray();
    }

    private static string Decode(string path, byte[] content) => Utf8.IsValid(content)
        ? Encoding.UTF8.GetString(content)
        : throw new InputException(
            $"{path}, line {TextFile.FindForeign(new MemoryStream(content)).Line}: this is not UTF-8; save the file as UTF-8, or set "
            + "data.tokens: byte.");

    private static TokenisedText Join(IReadOnlyList<(string Path, string? Client, byte[])> files, ushort[][] tokens, string[]? characters)
    {
        var (all, parts) = (new ushort[tokens.Sum(file => file.Length)], new TextPart[files.Count]);
        for (int i = 0, start = 0; i < parts.Length; start += tokens[i++].Length)
        {
            tokens[i].CopyTo(all, start);
            parts[i] = new(files[i].Path, files[i].Client, start, tokens[i].Length);
        }

        return new(all, parts, characters);
    }
}
