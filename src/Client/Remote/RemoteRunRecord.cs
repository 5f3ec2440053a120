using System.Security.Cryptography;
using System.Text;

namespace Starling.Client.Remote;

/// <summary>A file in a study's directory with the server's id of a run, from its submission until it has been fetched.</summary>
internal sealed class RemoteRunRecord(string folder, RunSetup setup)
{
    private const string Prefix = ".remote-";

    private readonly string _path = ChoosePath(folder, setup);

    /// <summary>Returns the ids of all records in a directory.</summary>
    public static IEnumerable<string> ListIds(string folder)
    {
        var paths = Directory.Exists(folder) ? Directory.GetFiles(folder, $"{Prefix}*") : [];
        return paths.Where(path => Path.GetExtension(path) != ".tmp").Select(path => File.ReadAllText(path).Trim());
    }

    /// <summary>Returns the recorded id, or null.</summary>
    public string? ReadId() => File.Exists(_path) ? File.ReadAllText(_path).Trim() : null;

    public void WriteId(string id)
    {
        Directory.CreateDirectory(folder);
        AtomicFile.Write(_path, $"{id}\n");
    }

    public void Delete() => File.Delete(_path);

    // The name of an existing record may include the hash of a plug-in that the experiment does not use.
    private static string ChoosePath(string folder, RunSetup setup)
    {
        string[] inputs = [.. setup.File.Inputs.Select(input => input.Hash())];
        var earlier = Path.Combine(folder, ComputeName(setup, setup.Experiment.Catalogue.Program, inputs));
        return File.Exists(earlier) ? earlier : Path.Combine(folder, ComputeName(setup, setup.File.Program, inputs));
    }

    // The experiment's hash covers neither the plug-in nor the content of every input file.
    private static string ComputeName(RunSetup setup, ProgramSource? program, string[] inputs)
    {
        string[] hashes = [setup.File.Hash, program?.Sha256 ?? "", .. inputs];
        return Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', hashes))));
    }
}
