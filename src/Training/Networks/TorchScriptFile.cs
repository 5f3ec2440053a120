using static TorchSharp.torch;

namespace Starling.Training.Networks;

/// <summary>A module that PyTorch saved as TorchScript. Its content is kept, so that every thread loads the same.</summary>
internal sealed class TorchScriptFile
{
    private readonly byte[] _content;

    /// <summary>Reads a file.</summary>
    /// <exception cref="InputException">It is missing, too large, or no module that this libtorch can run.</exception>
    public TorchScriptFile(string path)
    {
        TorchRuntime.Prepare();
        TorchRuntime.InterpretScripts();
        Path = path;
        _content = InputFile.Read(path, stream => stream.Length <= Array.MaxLength
            ? new BinaryReader(stream).ReadBytes((int)stream.Length)
            : throw new InputException($"{path}: the module has {stream.Length} bytes, but the maximum is {Array.MaxLength}."));
        try
        {
            Load(CPU).Dispose();
        }
        catch (Exception e) when (e is not InputException)
        {
            throw new InputException(
                $"{path}: torch {__version__} cannot read this file as TorchScript ({TorchFailure.GetReason(e)}); save the module in "
                + "Python with torch.jit.script(model).save(path), using this or an older version of PyTorch.");
        }
    }

    /// <summary>Full path of the file.</summary>
    public string Path { get; }

    /// <summary>A new copy of the module.</summary>
    public jit.ScriptModule<Tensor, object> Load(Device device) => jit.load<Tensor, object>(_content, device);

    /// <summary>What a module returns: its outputs, or <c>(outputs, representation)</c>.</summary>
    /// <exception cref="InvalidCastException">It returns something else.</exception>
    public static (Tensor Outputs, Tensor? Representation) Call(jit.ScriptModule<Tensor, object> module, Tensor x) => module.call(x) switch
    {
        Tensor outputs => (outputs, null),
        (Tensor outputs, Tensor representation) => (outputs, representation),
        _ => throw new InvalidCastException("it returns neither a tensor nor (outputs, representation)"),
    };

    /// <summary>Writes the module with other parameters, so that <c>torch.jit.load</c> reads it.</summary>
    /// <param name="path">Where it will stand; a file that is there is replaced.</param>
    /// <param name="parameters">All of them, in the module's order.</param>
    public void Write(string path, float[] parameters)
    {
        var rest = parameters.AsSpan();
        using var scope = NewDisposeScope();
        using var quiet = no_grad();
        using var module = Load(CPU);
        foreach (var parameter in module.parameters())
        {
            var length = (int)parameter.numel();
            parameter.copy_(tensor(rest[..length].ToArray()).view(parameter.shape));
            rest = rest[length..];
        }

        jit.save(module, path + ".tmp");
        File.Move(path + ".tmp", path, overwrite: true);
    }
}
