using System.Text.Json.Nodes;
using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>Makes a trained module take raw features and return raw targets, by the statistics in its model file.</summary>
internal sealed class ScaleHooks
{
    private static readonly ConditionalWeakTable<nn.Module, ScaleHooks> _installed = [];

    private double[] _mean = [];
    private double[] _deviation = [];
    private TargetScale? _targets;

    /// <summary>Replaces the statistics of any file that the module has loaded before.</summary>
    public static void Install(nn.Module<Tensor, Tensor> module, string path)
    {
        var statistics = JsonNode.Parse(SafeTensorsReader.ReadMetadata(path, "starling") ?? "{}")?["normalisation"];
        if (!_installed.TryGetValue(module, out var hooks))
        {
            if (statistics is null)
                return;
            _installed.Add(module, hooks = new());
            module.register_forward_pre_hook((_, inputs) => hooks.Normalise(inputs));
            module.register_forward_hook((_, _, outputs) => hooks.Restore(outputs));
        }

        (hooks._mean, hooks._deviation) = (ReadList("mean"), ReadList("deviation"));
        hooks._targets = ReadList(TargetScale.Name) is [var mean, var deviation] ? new(mean, deviation) : null;

        double[] ReadList(string name) => [.. statistics?[name]?.AsArray().Select(number => (double)number!) ?? []];
    }

    // Inputs in float64 keep their digits until they are normalised.
    private Tensor Normalise(Tensor inputs)
    {
        if (_mean.Length == 0)
            return inputs;
        using var scope = NewDisposeScope();
        long[] shape = inputs.dim() == 4 ? [-1, 1, 1] : [-1];
        var values = inputs.dtype == float64 ? inputs : inputs.to_type(float32);
        return values.Plus(Create(_mean).neg()).div(Create(_deviation)).to_type(float32).MoveToOuterDisposeScope();

        Tensor Create(double[] numbers) => tensor(numbers).to(values.dtype, values.device).reshape(shape);
    }

    private Tensor Restore(Tensor outputs)
    {
        if (_targets is null)
            return outputs;
        using var scaled = outputs.Times((float)_targets.Deviation);
        return scaled.Plus((float)_targets.Mean);
    }
}
