using System.Security.Cryptography;
using System.Text;

namespace Starling.Client.Remote;

/// <summary>A file in a study's directory with the server's id of a run, from its submission until it has been fetched.</summary>
internal sealed class RemoteRunRecord(string folder, RunSetup setup)
{
    private readonly string _path = Path.Combine(folder, $".remote-{ComputeKey(setup)}");

    /// <summary>Returns the recorded id, or null.</summary>
    public string? ReadId() => File.Exists(_path) ? File.ReadAllText(_path).Trim() : null;

    public void WriteId(string id)
    {
        Directory.CreateDirectory(folder);
        AtomicFile.Write(_path, $"{id}\n");
    }

    public void Delete() => File.Delete(_path);

    // The experiment's hash covers neither the plug-in nor the content of every input file.
    private static string ComputeKey(RunSetup setup)
    {
        var program = setup.Experiment.Catalogue.Program?.Sha256 ?? "";
        string[] hashes = [setup.File.Hash, program, .. setup.File.Inputs.Select(input => input.Hash())];
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join(' ', hashes))));
    }
}
