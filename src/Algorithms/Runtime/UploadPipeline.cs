namespace Starling.Algorithms.Runtime;

/// <summary>A transformation of one client's upload in one round. To add a stage, list it in <see cref="UploadPipeline"/>.</summary>
internal interface IUploadStage
{
    /// <summary>Transforms a vector that the algorithm passes to <see cref="LocalContext.Pack"/>. The algorithm sees the result.</summary>
    Packet Apply(Packet update);

    /// <summary>Transforms the encoded message after local training. A stage that returns another buffer recycles the given one.</summary>
    WireBuffer Finish(WireBuffer message) => message;
}

/// <summary>The stages through which one client's upload passes in one round.</summary>
internal sealed class UploadPipeline
{
    private readonly IUploadStage?[] _stages;
    private readonly Uplink _compression;

    /// <param name="runtime">The algorithm.</param>
    /// <param name="key">The random key of the client in this round.</param>
    /// <param name="samples">The client's number of samples n_i.</param>
    /// <param name="error">The client's error feedback before this upload, or null for zero.</param>
    public UploadPipeline(FederatedRuntime runtime, RandomKey key, int samples, Vector? error)
    {
        _compression = new(runtime.Settings.Up, error, key);
        _stages =
        [
            runtime.Settings.Attack is { } attack ? new AttackStage(attack, key) : null,
            _compression,
            runtime.SecureSum is { } sum ? new SecureRounding(runtime, sum, key, samples) : null,
        ];
    }

    /// <summary>The client's error feedback after this upload.</summary>
    public Vector? Error => _compression.Error;

    public CompressorState CompressorState => _compression.CompressorState;

    public Packet Pack(Vector update)
    {
        UploadMetrics.LogNorm(UploadMetrics.Norm, update);
        var packet = Packet.Dense(update);
        foreach (var stage in _stages)
            packet = stage?.Apply(packet) ?? packet;
        return packet;
    }

    public WireBuffer Finish(WireBuffer message)
    {
        foreach (var stage in _stages)
            message = stage?.Finish(message) ?? message;
        return message;
    }

    private sealed class AttackStage(Attack attack, RandomKey key) : IUploadStage
    {
        public Packet Apply(Packet update) => Packet.Dense(attack.Apply(update.Value, key));
    }
}
