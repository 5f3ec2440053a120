using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>
/// The next character of a text, as LEAF (Caldas et al. 2018) learns it from Shakespeare's plays: each of 80 characters becomes 8 numbers,
/// which pass through two layers of LSTM (Hochreiter and Schmidhuber 1997); the last step tells the next one.
/// </summary>
internal static class CharLstmModel
{
    private const int Characters = 80, Width = 8, Hidden = 256, Layers = 2, Gates = 4;

    public static ModelKind Kind { get; } = new(
        "char-lstm", "Next-character prediction with an embedding of 80 characters and two LSTM layers of 256 units.",
        [], (_, task) => Create(task));

    private static Architecture Create(ModelTask task)
    {
        task.RequireBias("char-lstm");
        var layout = new ParameterLayout().Add("embedding.weight", Characters, Width);
        for (var (layer, inputs) = (0, Width); layer < Layers; layer++, inputs = Hidden)
        {
            layout.Add($"lstm.weight_ih_l{layer}", Gates * Hidden, inputs).Add($"lstm.weight_hh_l{layer}", Gates * Hidden, Hidden)
                .Add($"lstm.bias_ih_l{layer}", Gates * Hidden).Add($"lstm.bias_hh_l{layer}", Gates * Hidden);
        }

        layout.Add("fc.weight", task.Outputs, Hidden).Add("fc.bias", task.Outputs);
        // Both the LSTM and the linear layer go by the hidden units.
        InitialValues[] initial = [Initialiser.Normal, .. Enumerable.Repeat(Initialiser.Uniform(Hidden), layout.Slots.Count - 1)];
        return task.ByTorch(layout, initial, device => TorchGenerator.RunExclusively(() => Model(task.Outputs, device))) with
        {
            Vocabulary = Characters,
            Layers = [Layer.Representation, Layer.Outputs],
        };
    }

    private static TorchModel Model(int outputs, Device device)
    {
        var embedding = nn.Embedding(Characters, Width, device: device);
        var lstm = nn.LSTM(Width, Hidden, Layers, batchFirst: true, device: device);
        var linear = nn.Linear(Hidden, outputs, device: device);
        nn.Module[] modules = [embedding, lstm, linear];
        Tensor[] parameters = [.. modules.SelectMany(module => module.parameters())];
        return new(parameters, x => Pass(x).Outputs) { Both = Pass };

        (Tensor Outputs, Tensor Representation) Pass(Tensor x)
        {
            var (steps, _, _) = lstm.call(embedding.call(x.to_type(int64)));
            var z = steps.select(1, -1);
            return (nn.functional.linear(z, parameters[^2], parameters[^1]), z);
        }
    }
}
