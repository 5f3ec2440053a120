namespace Starling.Experiments.Setup.Model;

/// <summary>The section <c>model.buffers</c>. Whether a module has buffers that change is known only after it has been created.</summary>
internal static class BufferSetup
{
    /// <summary>
    /// Returns the experiment with the section filled in if the model needs it. That makes clients that do not know buffers unable to join.
    /// </summary>
    public static Experiment Resolved(Experiment experiment, Architecture model) => experiment with
    {
        Model = experiment.Model with
        {
            Buffers = experiment.Model.Buffers ?? (model.Buffers.Count > 0 ? ModelBuffers.DefaultSection : null),
        },
        Local = experiment.Local with { DropsSingleSample = model.HasBatchNorm && experiment.Local.Privacy is null },
    };

    /// <summary>Returns how the experiment treats the model's buffers, or null if none of them changes.</summary>
    /// <param name="experiment">The resolved experiment.</param>
    /// <param name="model">Its model.</param>
    /// <param name="personal">The personal parameters.</param>
    /// <param name="clients">Number of clients N.</param>
    /// <exception cref="InputException">The experiment cannot be computed correctly with these buffers.</exception>
    public static ModelBuffers? Create(Experiment experiment, Architecture model, Part personal, int clients)
    {
        if (model.Buffers.Count == 0)
            return null;
        var schedule = experiment.Schedule?.Options ?? OptionValues.None;
        var buffers = new ModelBuffers(model.Layout, model.Buffers, experiment.Model.Buffers!, personal)
        {
            WeighsBySamples = experiment.Algorithm.Options["weighting"] is "samples",
            Concurrency = schedule.Any(option => option.Name == "concurrency") ? schedule.IntegerOrNull("concurrency") ?? clients : 1,
            HasBatchNorm = model.HasBatchNorm,
        };
        string[] faults =
        [
            .. buffers.LastMovingRound > 0 ? FaultsOfChanging(experiment, buffers, model.Buffers[0].Name) : [],
            .. buffers.Averaged.Dim > 0 ? FaultsOfAveraged(experiment) : [],
        ];
        return faults.Length == 0 ? buffers : throw new InputException(faults);
    }

    /// <summary>Checks that every gradient of BatchNorm has at least two samples.</summary>
    /// <param name="experiment">The experiment.</param>
    /// <param name="buffers">Its buffers, or null.</param>
    /// <param name="count">The number of clients in this process.</param>
    /// <param name="describe">Returns a client's name and its number of training samples.</param>
    /// <exception cref="InputException">A client, its curriculum or one of its chunks has a single sample.</exception>
    public static void CheckSamples(Experiment experiment, ModelBuffers? buffers, int count, Func<int, (string Name, int Samples)> describe)
    {
        if (buffers is not { HasBatchNorm: true, LastMovingRound: > 0 })
            return;
        const string reason = "but BatchNorm needs at least two for its statistics";
        var pacing = experiment.Local.Curriculum?.Section("pacing") is { } section ? new Pacing(section, experiment.Rounds) : null;
        var chunks = AlgorithmFacts.EntryOf(experiment).NeedsSharedData ? Math.Max(count, experiment.Data.ExternalClients) : 0;
        foreach (var (client, samples) in Enumerable.Range(0, count).Select(describe).Where(client => client.Samples > 0))
        {
            var fault = samples == 1 ? $"data: {client} has one training sample, {reason}; {SamplingSetup.AdviseMoreSamples(experiment, 2)}"
                : pacing?.Count(0, samples) == 1 ? $"local.curriculum: {client} starts with one sample, {reason}; raise pacing.b"
                : samples < 2 * chunks ? $"data: {samples} samples in {chunks} chunks leave one in a chunk, {reason}; use fewer clients"
                : null;
            if (fault is not null)
                throw new InputException($"{fault}.");
        }
    }

    private static IEnumerable<string> FaultsOfChanging(Experiment experiment, ModelBuffers buffers, string name)
    {
        const string remedy = "set model.buffers: { kind: frozen }, or replace BatchNorm with GroupNorm.";
        var (algorithm, changes) = (AlgorithmFacts.EntryOf(experiment), $"training changes the buffer {name}");
        if (experiment.Local.Privacy is not null)
            yield return $"local.privacy: {changes}, so a sample affects more than its own clipped gradient; {remedy}";
        if (algorithm.AsksForLosses)
            yield return $"algorithm.name: {changes}, but {algorithm.Name} takes no gradients that would update it; {remedy}";
        if (experiment.Bilevel is not null)
            yield return $"bilevel: {changes}, so the gradients of one step would see different statistics; {remedy}";
        if (buffers.HasBatchNorm && experiment.Local.BatchSize == 1)
            yield return $"local.batch_size: BatchNorm needs at least two samples for its statistics; use larger batches, {remedy}";
        if (algorithm.IsAsynchronous && buffers.LastMovingRound < int.MaxValue)
            yield return $"model.buffers.freeze_after: the nodes of {algorithm.Name} have no common rounds; remove this key.";
    }

    private static IEnumerable<string> FaultsOfAveraged(Experiment experiment)
    {
        const string remedy = "set model.buffers.kind to personal or frozen, or replace BatchNorm with GroupNorm.";
        if (AlgorithmFacts.EntryOf(experiment) is { HidesClients: true } algorithm)
            yield return $"algorithm.name: {algorithm.Name} would publish the module's averaged buffers without noise; {remedy}";
        if (experiment.Aggregation is { IsMean: false })
            yield return $"aggregation: the module's buffers are averaged, so one attacker could spoil them; {remedy}";
        if (experiment.SecureAggregation is not null)
            yield return $"secure_aggregation: the module's averaged buffers do not fit its range; {remedy}";
    }
}
