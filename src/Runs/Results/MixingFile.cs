namespace Starling.Runs.Results;

/// <summary>graph.npz: the positive entries of the mixing matrices after placement, with <c>evaluation.per_node</c>.</summary>
internal static class MixingFile
{
    /// <summary>Writes the file, if the run asks for it.</summary>
    public static void Write(RunFolder folder, RunSetup setup)
    {
        if (setup is not { Experiment.Evaluation.PerNode: true, Mixing.Period: var period })
            return;
        long[] shape = [period.Sum(w => w.Entries)];
        using var npz = new NpzWriter(folder.In("graph.npz"));
        AddArray("graph", (graph, _, _) => graph);
        AddArray("receiver", (_, node, _) => node);
        AddArray("sender", (_, _, edge) => edge.From);
        AddArray("weight", (_, _, edge) => edge.Weight);
        npz.Complete();

        void AddArray<T>(string name, Func<int, int, Edge, T> select)
            where T : unmanaged
        {
            using var array = npz.Begin<T>(name, shape);
            foreach (var (graph, w) in period.Index())
            {
                for (var node = 0; node < w.Nodes; node++)
                    array.Write(w.Row(node).Select(edge => select(graph, node, edge)).ToArray());
            }

            array.Complete();
        }
    }
}
