namespace Starling.Experiments;

/// <summary>The name of each component of an experiment, or null if it has none or a plug-in provides it.</summary>
internal readonly struct BuiltInNames(Experiment experiment)
{
    public string? Algorithm => Find(catalogue => catalogue.Algorithms, experiment.Algorithm.Name);

    public string? Model => Find(catalogue => catalogue.Models, experiment.Model.Kind);

    public string? Source => Find(catalogue => catalogue.Sources, experiment.Data.Source);

    public string? Partition => Find(catalogue => catalogue.Partitions, experiment.Data.Partition?.Kind);

    public string? Participation => Find(catalogue => catalogue.Participation, experiment.Participation.Kind);

    public string? Topology => Find(catalogue => catalogue.Topologies, experiment.Topology?.Kind);

    public string? FindCompressor(CompressorSection section) => Find(catalogue => catalogue.Compressors, section.Kind);

    private string? Find(Func<Catalogue, IEnumerable<Kind>> section, string? name)
    {
        var selected = section(experiment.Catalogue).FirstOrDefault(kind => kind.Name == name);
        return section(Catalogue.BuiltIn).Contains(selected, ReferenceEqualityComparer.Instance) ? name : null;
    }
}
