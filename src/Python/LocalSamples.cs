namespace Starling.Python;

/// <summary>What a client's steps in a round see: with a module of the user's the samples themselves, else their numbers alone.</summary>
internal sealed class LocalSamples
{
    private readonly List<Batch> _batches = [];
    private readonly List<int> _order = [];
    private readonly List<SampleArrays> _parts = [];

    private bool _isInOrder = true;

    private LocalSamples(PythonModel? model) => Model = model;

    /// <summary>The user's module that is trained; null: the engine's model, or one whose gradients need more than samples.</summary>
    public PythonModel? Model { get; private set; }

    /// <summary>Whether nothing is to be computed.</summary>
    public bool AreLengthsWanted { get; private init; }

    /// <summary>How many numbers are sent.</summary>
    public long Length => _parts.Sum(part => (long)part.Inputs.Length + part.Labels.Length) + _order.Count;

    /// <summary>Goes through the batches of a round.</summary>
    public static LocalSamples From(IObjective f, LocalContext ctx, PythonModel? model)
    {
        if (ReferenceEquals(f.SamplesOf(new Batch([], 0, 0)), SampleArrays.None))
            return new(model) { AreLengthsWanted = true };
        var samples = new LocalSamples(model);
        foreach (var batch in ctx.Batches(f))
        {
            int[] rows = batch.IsFull ? [.. Enumerable.Range(0, batch.Count)] : batch.Rows.ToArray();
            samples._batches.Add(batch.IsFull ? batch : batch.With(rows));
            samples._order.AddRange(rows);

            // Augmented images are others in each step.
            if (model is not null && batch.Draws is not null)
                samples.Add(f.SamplesOf(batch));
        }

        if (model is not null && samples._parts.Count == 0)
        {
            // All samples once, or those of the steps where they are fewer.
            var isPart = samples._order.Count < f.SampleCount;
            samples.Add(f.SamplesOf(isPart ? new Batch([.. samples._order], 0, samples._order.Count) : Batch.Full(f.SampleCount)));
            samples._isInOrder = isPart;
        }

        return samples;
    }

    /// <summary>The samples of a step, 0-based, for a gradient of the engine's.</summary>
    public Batch BatchOf(int step) => _batches[step];

    /// <summary>Writes samples, labels, and which of them each step takes.</summary>
    public void Send(PythonProcess process)
    {
        if (Model is null)
            return;
        int[] places = _isInOrder ? [.. Enumerable.Range(0, _order.Count)] : [.. _order];
        var at = process.Samples;
        foreach (var numbers in _parts.Select(part => part.Inputs).Concat(_parts.Select(part => part.Labels)))
        {
            process.Write<float>(at, numbers);
            at += numbers.Length;
        }

        process.Write<int>(at, places);
    }

    /// <summary>What a client is told of its round.</summary>
    public object Call(LocalContext ctx) => new
    {
        round = ctx.Round,
        client = ctx.Client,
        clients = ctx.Clients,
        rate = ctx.LearningRate,
        are_frozen = ctx.Buffers?.AreFrozen == true,
        sizes = _batches.Select(batch => batch.Count),
        rows = Model is null ? 0 : _parts.Sum(part => part.Labels.Length),
        seed = (long)(ctx.Key.Stream(Purpose.Python).NextUInt64() >> 1),
    };

    private void Add(SampleArrays? samples)
    {
        if (samples is null)
            Model = null;
        else
            _parts.Add(samples);
    }
}
