namespace Starling.Algorithms.Parts;

/// <summary>
/// A client's problem as a function of the shared part x: that of the whole model at (x, v_i). It lasts as long as the scope that it was
/// made in.
/// </summary>
internal sealed class PartedObjective : IObjective, ILayers
{
    private readonly ModelParts _parts;
    private readonly IObjective _f;
    private readonly PersonalPart? _personal;
    private readonly LocalBuffers? _buffers;
    private readonly Vector _all, _whole, _gradient, _wholeGradient;
    private int _stepsAlone;
    private bool _hasFrozen;

    /// <summary>Makes the problem.</summary>
    /// <param name="parts">The model.</param>
    /// <param name="f">The problem of the whole model.</param>
    /// <param name="personal">v_i; null where nothing is personal.</param>
    /// <param name="buffers">The client's buffers; null if the model has none that change.</param>
    public PartedObjective(ModelParts parts, IObjective f, PersonalPart? personal, LocalBuffers? buffers)
    {
        (_parts, _f, _personal, _buffers) = (parts, f, personal, buffers);
        (_all, _gradient) = (parts.Start.Empty(), parts.Start.Empty());
        (_whole, _wholeGradient) = parts.HasAdapters ? (parts.Room(f.Dim), _gradient.Slice(0, f.Dim)) : (_all, _gradient);
        _stepsAlone = parts.PersonalSteps;
    }

    public int Dim => Layout.Shared.Dim;

    public int SampleCount => _f.SampleCount;

    public bool HasOwnTraining => _f.HasOwnTraining;

    public bool IsAugmented => ILayers.From(_f).IsAugmented;

    ILayers? IObjective.Layers => _f.Layers is null ? null : this;

    private PartLayout Layout => _parts.Layout;

    private bool HasOnlyBuffersApart => Layout.Dim == Dim + Layout.Buffers?.Dim;

    /// <summary>The problem that an algorithm gets in a call: the same where the model has no parts.</summary>
    /// <param name="f">The problem of the whole model.</param>
    /// <param name="ctx">The call, whose steps move its personal part.</param>
    /// <param name="received">The x at which the personal part makes its steps alone; null: that of the first gradient.</param>
    public static IObjective Wrap(IObjective f, LocalContext ctx, Vector? received = null)
    {
        if (ctx.Problem.Parts is not { } parts)
            return f;
        var parted = new PartedObjective(parts, f, ctx.Personal, ctx.Buffers);
        if (received is not null)
            parted.StepAloneAt(received);
        return parted;
    }

    public void Gradient(Vector x, Batch batch, Vector into)
    {
        StepAloneAt(x);
        _f.Gradient(Whole(x), ForGradient(batch), _wholeGradient);
        Layout.Shared.Take(Pulled(), into);
    }

    public void Gradient(Vector x, Batch batch, LayerTerm term, Vector into)
    {
        StepAloneAt(x);
        ILayers.From(_f).Gradient(Whole(x), ForGradient(batch), term, _wholeGradient);
        Layout.Shared.Take(Pulled(), into);
    }

    // Models that are read do not move in a round, and so neither do their personal part and their buffers.
    public float[][] Read(Vector x, Batch batch, Layer layer) =>
        ILayers.From(_f).Read(Whole(x, _personal?.First, _buffers?.First), batch, layer);

    public void Descend(Vector y, Batch batch, in Step step)
    {
        StepAloneAt(y);
        if (HasOnlyBuffersApart)
        {
            DescendInWholeGradient(y, batch, step);
            return;
        }

        if (_parts.HasAdapters || _buffers is not null || step is not { Anchor: null, Drift: null } || _personal?.AgreesWith(step) == false)
        {
            using var scope = new VectorScope();
            var g = y.Empty();
            Gradient(y, batch, g);
            step.Apply(y, g);
            return;
        }

        // Closed forms make a step of the whole model faster than they write its gradient.
        _f.Descend(Whole(y), batch, step);
        _hasFrozen = false;
        Layout.Shared.Take(_all, y);
        _personal?.KeepResult(_all);
    }

    public void Fit(Vector y, LocalFit fit)
    {
        _f.Fit(Whole(y), fit);
        Layout.Shared.Take(_all, y);
        _personal?.KeepResult(_all);
        _buffers?.Follow(_all);
    }

    public double Loss(Vector x, Batch batch) => _f.Loss(Whole(x), batch);

    // If only buffers are set apart, a Python algorithm can still compute its gradients from the samples.
    SampleArrays? IObjective.SamplesOf(Batch batch) => HasOnlyBuffersApart ? _f.SamplesOf(batch) : null;

    int[] IObjective.CountLabels(Batch batch) => _f.CountLabels(batch);

    // The shared part is the start of the whole model, so its gradient needs no vector of its own.
    private void DescendInWholeGradient(Vector y, Batch batch, in Step step)
    {
        using var scope = new VectorScope();
        _f.Gradient(Whole(y), ForGradient(batch), _wholeGradient);
        step.Apply(y, Pulled().Slice(0, Dim));
    }

    // Clients with one sample are rejected earlier. The stand-in that measures messages has one, and computes nothing.
    private Batch ForGradient(Batch batch) => _buffers switch
    {
        { AreFrozen: true } => batch with { FreezesBuffers = true },
        { Layout.HasBatchNorm: true } when batch.Count == 1 && SampleCount > 1 => throw new InputException(
            "algorithm.name: the algorithm takes a gradient of one sample, but BatchNorm needs at least two for its statistics; give "
            + "each client more samples, or set model.buffers: { kind: frozen }."),
        _ => batch,
    };

    private void StepAloneAt(Vector x)
    {
        if (_stepsAlone == 0 || _personal!.IsPaused)
            return;
        var movesNext = _buffers?.MovesNext == true;
        _personal.StepAlone(this, _stepsAlone, batch =>
        {
            _f.Gradient(Whole(x), ForGradient(batch), _wholeGradient);
            Pulled();
        });
        _buffers?.MovesNext = movesNext;
        _stepsAlone = 0;
    }

    // Valid until it is asked for again.
    private Vector Whole(Vector x, Vector? v = null, float[]? s = null)
    {
        if (!_hasFrozen)
            Layout.Frozen.Restore(_parts.Start, _all);
        _hasFrozen = true;
        Layout.Shared.Put(x, _all);
        if (_personal is not null)
            Layout.Personal.Put(v ?? _personal.V, _all);
        if (s is null)
            _buffers?.WriteTo(_all);
        else
            _buffers!.Layout.Write(s, _all);
        if (_parts.HasAdapters)
            _parts.Merge(_all, _whole);
        return _whole;
    }

    // The gradient of all tensors from that of the whole model; g_v is kept.
    private Vector Pulled()
    {
        if (_parts.HasAdapters)
            _parts.Pull(_all, _gradient);
        _personal?.KeepGradient(_gradient);
        _buffers?.Follow(_gradient);
        return _gradient;
    }
}
