using Starling.Algorithms.Parts;

namespace Starling.Joining;

/// <summary>The tensors of a model that stay at a client: its personal parameters and buffers.</summary>
internal sealed class PersonalTensors(ExternalSetup setup, ModelParts parts)
{
    // For each personal value, its index in the whole model.
    private readonly int[] _places = FindPlaces(parts.Layout);

    /// <summary>Returns null if the client has no personal tensors that could replace those of the server's model.</summary>
    public static PersonalTensors? Create(ExternalSetup setup, Action<string> report)
    {
        var parts = setup.Runtime.Settings.Problem.Parts;
        if (parts is not ({ HasPersonal: true } or { Layout.Buffers.Personal.Dim: > 0 }))
            return null;
        var merged = parts.Layout.Factors.Concat(parts.Layout.Adapters.Select(adapter => adapter.W));
        if (merged.All(slot => parts.Layout.Personal.Find(slot) is null))
            return new(setup, parts);
        report("note: the server merges adapters into the weights, so evaluation and the final model omit this client's personal tensors.");
        return null;
    }

    /// <summary>Replaces the personal values of a whole model with those of an encoded client state.</summary>
    public void CopyInto(float[] model, byte[] state)
    {
        var buffer = WireBuffer.Of(state);
        var decoded = setup.Runtime.Rows.Decode(buffer);
        buffer.Recycle();
        var values = setup.Runtime.Gossip is { } gossip
            ? gossip.Model(decoded).ToArray()[parts.Layout.Shared.Dim..]
            : setup.Runtime.Federated!.PersonalPart(decoded)!;
        for (var i = 0; i < _places.Length; i++)
            model[_places[i]] = values[i];
    }

    /// <summary>Writes the personal tensors of a client state, with the names and types that they have in model.safetensors.</summary>
    public void Write(string path, byte[] state)
    {
        var architecture = setup.Architecture;
        var model = new float[architecture.Layout.Dim];
        CopyInto(model, state);
        List<SafeTensor> tensors = [];
        foreach (var (slot, tensor) in architecture.Layout.Slots.Zip(PlugInModule.TensorsOf(architecture.Layout, model)))
        {
            if (Array.BinarySearch(_places, slot.Offset) < 0)
                continue;
            var saved = architecture.Buffers.FirstOrDefault(buffer => buffer.Name == slot.Name)?.Saved(tensor) ?? tensor;
            var ties = architecture.Module?.Tied.Where(tie => tie.Original == slot.Name) ?? [];
            tensors.AddRange([saved, .. ties.Select(tie => saved with { Name = tie.Name })]);
        }

        SafeTensorsWriter.Write(path, tensors);
    }

    private static int[] FindPlaces(PartLayout layout)
    {
        var parameters = layout.Model.Slots.Where(slot => layout.Personal.Find(slot) is not null);
        var places = parameters.SelectMany(slot => Enumerable.Range(slot.Offset, slot.Length));
        if (layout.Buffers is not { } buffers)
            return [.. places];
        var marks = new float[buffers.Dim];
        buffers.Personal.Put([.. Enumerable.Repeat(1f, buffers.Personal.Dim)], marks);
        var start = layout.Model.Dim - buffers.Dim;
        return [.. places, .. Enumerable.Range(start, buffers.Dim).Where(place => marks[place - start] != 0)];
    }
}
