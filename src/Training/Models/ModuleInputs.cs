using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>The tensors that a user's model on libtorch receives.</summary>
internal static class ModuleInputs
{
    public const int TrialSamples = 8;

    /// <summary>Returns rows of zeros and ones, shape (n, features), which are also valid as tokens.</summary>
    public static Tensor CreateTrialRows(InputShape input)
    {
        float[] values = [.. Enumerable.Range(0, TrialSamples * input.Features).Select(i => (float)(7919L * i % 10007 % 2))];
        return tensor(values).view(TrialSamples, -1);
    }

    /// <summary>Turns rows into int64 tokens, or into images of shape (n, channels, height, width). Others stay as they are.</summary>
    public static Tensor Shape(Tensor rows, InputShape input)
    {
        if (input.IsText)
            return rows.to_type(int64);
        return input.Image is { } image ? rows.view(-1, image.Channels, image.Height, image.Width) : rows;
    }
}
