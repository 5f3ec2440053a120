namespace Starling.Client.Commands;

/// <summary>The argument of a command that trains a stored run. The run's TorchScript modules come before it, as a plug-in would.</summary>
internal sealed class RunArgument(string command, string description)
{
    public Argument<string[]> Argument { get; } = new("run-dir")
    {
        Description = $"{description} If it used a TorchScript module, name that file first.",
        Arity = ArgumentArity.OneOrMore,
    };

    /// <summary>Returns the run, and a catalogue with which it loads only a module that was named.</summary>
    /// <exception cref="InputException">An earlier argument is not a file.</exception>
    public (string Run, Catalogue Catalogue) Read(ParseResult parsed, Catalogue catalogue)
    {
        var words = parsed.GetValue(Argument)!;
        var (run, modules) = (words[^1], words[..^1]);
        if (Array.Find(modules, module => !File.Exists(module)) is { } other)
            throw new InputException($"{other}: this is not a file; {command} takes one run, after the file of its TorchScript module.");
        return (run, catalogue with { ApproveModule = Approve });

        void Approve(string stored)
        {
            var (name, hash) = (Path.GetFileName(stored), FileHashes.Compute(stored).Sha256);
            if (Array.Exists(modules, module => FileHashes.Compute(module).Sha256 == hash))
                return;
            throw new InputException(modules.Length == 0
                ? $"{run}: this used the TorchScript module {name}, which is code. If you trust it, run `starling {command} {name} {run}`."
                : $"{run}: this used another version of the TorchScript module {name} (SHA-256 {hash}); name the original.");
        }
    }
}
