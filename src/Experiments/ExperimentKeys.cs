namespace Starling.Experiments;

/// <summary>Sets those keys of an experiment whose defaults are derived or have changed, or whose tuning grid can grow.</summary>
internal static class ExperimentKeys
{
    /// <summary>Whether the experiment has the earlier default of a dotted key.</summary>
    public static bool KeepsDefault(this Experiment experiment, string key) => experiment.KeptDefaults.Any(change => change.Key == key);

    /// <summary>Returns the experiment with a value for a dotted key. It is not validated.</summary>
    public static Experiment With(this Experiment experiment, string key, object? value)
    {
        var (local, compression) = (experiment.Local, experiment.Compression);
        return key.Split('.') switch
        {
            ["algorithm", var name] => experiment with
            {
                Algorithm = experiment.Algorithm with { Options = experiment.Algorithm.Options.With(name, value) },
            },
            ["attack", "clients"] => experiment with { Attack = experiment.Attack! with { Clients = (ValueList<int>?)value } },
            ["compression", "up", var name] => experiment with { Compression = compression with { Up = Set(compression.Up, name) } },
            ["compression", "down", var name] => experiment with { Compression = compression with { Down = Set(compression.Down, name) } },
            ["data", "normalise"] => experiment with
            {
                Data = experiment.Data with { Normalise = value as OptionValues, KeepsRawFeatures = value is false },
            },
            ["data", "normalise", var name] =>
                experiment.With("data.normalise", (experiment.Data.Normalise ?? Normalisation.Computed).With(name, value)),
            ["data", var name] => experiment with { Data = experiment.Data with { Options = experiment.Data.Options.With(name, value) } },
            ["evaluation", "every"] => experiment with { Evaluation = experiment.Evaluation with { Every = (int)value! } },
            ["evaluation", "node_samples"] => experiment with { Evaluation = experiment.Evaluation with { NodeSamples = (int?)value } },
            ["evaluation", "objective"] => experiment with { Evaluation = experiment.Evaluation with { Objective = (string)value! } },
            ["evaluation", "personalised"] => experiment with { Evaluation = experiment.Evaluation with { Personalised = (bool)value! } },
            ["evaluation", "client_test_fraction"] => experiment with
            {
                Evaluation = experiment.Evaluation with { ClientTestFraction = (double)value! },
            },
            ["local", "learning_rate"] => experiment with { Local = local with { LearningRate = (double)value! } },
            ["local", "optimizer", var name] => experiment with { Local = local with { Optimizer = local.Optimizer!.With(name, value) } },
            ["local", "schedule", var name] => experiment with { Local = local with { Schedule = local.Schedule!.With(name, value) } },
            ["model", var name] => experiment with
            {
                Model = experiment.Model with { Options = experiment.Model.Options.With(name, value) },
            },
            ["schedule", "staleness"] => experiment with { Schedule = experiment.Schedule! with { Staleness = (KindSection)value! } },
            ["topology", var name] => experiment with
            {
                Topology = experiment.Topology! with { Options = experiment.Topology.Options.With(name, value) },
            },
            _ => throw new ArgumentOutOfRangeException(nameof(key), key, "This key has neither a derived nor an earlier default."),
        };

        CompressorSection Set(CompressorSection section, string name) => section with { Options = section.Options.With(name, value) };
    }
}
