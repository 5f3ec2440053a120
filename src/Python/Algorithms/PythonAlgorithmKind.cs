namespace Starling.Python.Algorithms;

/// <summary>An algorithm whose record types are chosen at run time.</summary>
internal interface IRuntimeFactory
{
    AlgorithmRuntime CreateRuntime(RuntimeSettings settings);
}

/// <summary>The catalogue entry of a <c>starling.Algorithm</c> or <c>starling.Gossip</c>.</summary>
internal sealed class PythonAlgorithmKind(PythonProgram program, PythonDefinition kind, bool isGossip)
{
    private readonly AlgorithmSignature _names = AlgorithmSignature.Read(kind);

    public static Option Weighting { get; } = Option.Weighting("uniform");

    public AlgorithmEntry CreateEntry() => new(
        kind.Name, kind.Summary, "", isGossip ? AlgorithmKind.Gossip : AlgorithmKind.Federated, FindCompressionUse(),
        isGossip ? kind.Options : [.. kind.Options, Weighting], CreateRuntime)
    {
        Objective = FindObjective(),
        Implementation = typeof(PythonRule),
        State = string.Join(", ", _names.Kept.Concat(_names.Own).DefaultIfEmpty("unknown")),
        HasOwnSteps = !_names.CallsSolver,
        TakesOptimizer = _names.CallsSolver,
        TakesOwnTraining = _names.CallsSolver && !_names.Members.Contains("gradient"),
        ComputesPersonalModels = _names.Personal is not null,
        NeedsFixedTopology = _names.HasFixedGraph,
        BookkeepingOf = _ => _names.HasFixedGraph ? Bookkeeping.SumsMessages : Bookkeeping.None,
        IsPushSum = _names.IsPushSum,
        SummedVectors = _names.Up.Length,
        Passes = _names.Passes,
        PythonFeatures = _names.ListFeatures(),
        Validate = kind.Fault is null ? Validate : null,
    };

    private static IRuntimeFactory CreateGeneric(Type algorithm, object[] arguments, object[] forms)
    {
        var type = algorithm.MakeGenericType([.. forms.Select(form => form.GetType().GenericTypeArguments[0])]);
        return (IRuntimeFactory)Activator.CreateInstance(type, [.. arguments, .. forms])!;
    }

    // Code that reads the number of samples, or sees single uploads, can apply weights of its own.
    private GlobalObjective FindObjective()
    {
        if (_names.Members.Contains("samples") || _names.Each.Length > 0)
            return GlobalObjective.Undeclared;
        return isGossip ? GlobalObjective.Clients : GlobalObjective.ByWeighting;
    }

    private CompressionUse FindCompressionUse()
    {
        if (!isGossip)
            return CompressionUse.Optional;
        return _names.Members.Contains("pack") ? CompressionUse.Own : CompressionUse.None;
    }

    private void Validate(Validation v)
    {
        if (_names is { IsPushSum: true, CallsSolver: false })
            v.Forbid($"a schedule by step applies only to f.train, which {kind.Name} does not call; use round", "local.schedule.clock");
        if (isGossip)
            return;
        if (_names.Each.Length > 0)
            v.Declare(Trait.IndividualUpdates.Needed.WithRemedy("remove starling.Each"));
        if (_names.Each.Length == _names.Up.Length)
            v.Forbid($"{kind.Name} receives no means, only starling.Each; send f.samples to weight the rows", "algorithm.weighting");
        if (_names.SendsModel)
            return;
        v.Declare(Trait.CommonModel.RuledOut("does not send its model"));
        v.Forbid($"{kind.Name}.client does not receive the model, which this key needs; remove it", "compression.down", "local.curriculum");
    }

    private AlgorithmRuntime CreateRuntime(OptionValues options, RuntimeSettings settings)
    {
        if (settings.Local.ClipNorm is not null && !_names.CallsSolver)
            throw new InputException($"local.clip_norm: {kind.Name} has its own update rule, which does not use this key; remove it.");
        var run = settings.PlugInRun ?? new();
        var rule = new PythonRule(program, kind.Name, kind.Arguments(options, run.Rules.Has(Rule.PythonOptions)), settings.Problem)
        {
            Signature = _names,
            Run = run,
        };
        var tensors = new DeclaredTensors(rule, settings);
        var hasPacket = tensors.HasModelShape(_names.Up[0]);
        if (settings.Up.Compressor is not null && !hasPacket)
        {
            throw new InputException(
                $"compression.up: only the first message of {kind.Name} is compressed, but '{_names.Up[0]}' does not have the model's "
                + "shape; reorder the keyword-only arguments, or remove this key.");
        }

        var states = RecordForms.ChooseState(tensors, [.. _names.Kept, .. _names.Own]);
        var up = RecordForms.ChooseMessage(tensors, _names.Up, hasPacket, isUpdate: !isGossip);
        if (isGossip)
        {
            var compressor = settings.Up.Compressor ?? new Identity();
            return CreateGeneric(typeof(PythonGossip<,>), [rule, tensors, compressor], [states, up]).CreateRuntime(settings);
        }

        var down = RecordForms.ChooseMessage(tensors, _names.Down, _names.SendsModel, isUpdate: false);
        var sums = RecordForms.ChooseSum(tensors, _names);
        var weighting = options.Choice<Weighting>(Weighting.Name);
        return CreateGeneric(typeof(PythonAlgorithm<,,,>), [rule, tensors, weighting], [states, down, up, sums]).CreateRuntime(settings);
    }
}
