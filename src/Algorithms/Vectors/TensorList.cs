namespace Starling.Algorithms.Vectors;

/// <summary>Flat tensors of any lengths in a state or message. Those that do not have the model's length are in host memory.</summary>
internal sealed class TensorList(Vector[] items)
{
    public Vector[] Items => items;
}

/// <summary>The tensors of several clients, one client after another. Adding two of these concatenates them.</summary>
internal sealed record GatheredTensors(int[] Clients, TensorList Tensors);
