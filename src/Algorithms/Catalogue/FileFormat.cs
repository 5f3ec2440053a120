namespace Starling.Algorithms.Catalogue;

/// <summary>What a file of one use holds. docs/data-formats.md describes each format in a section of its own.</summary>
/// <param name="Section">Heading of the format's section in docs/data-formats.md.</param>
/// <param name="Arrays">The arrays that are read, in the order of the section; none for text files.</param>
public sealed record FileFormat(string Section, params IReadOnlyList<string> Arrays)
{
    private const string Others = "rename or remove what is not to be read";

    /// <summary>Tables of numbers with a header, for <c>data.source: csv</c>.</summary>
    public static FileFormat Csv { get; } = new("csv");

    /// <summary>Samples for <c>data.source: npz</c>.</summary>
    public static FileFormat Npz { get; } = new("npz", "X", "y", "test_X", "test_y")
    {
        Example = "X=..., y=...",
        Remedy = "test data are test_X and test_y, training data X and y; " + Others,
    };

    /// <summary>Samples client by client, for <c>data.source: federated-npz</c>; 0 stands for every client's number.</summary>
    public static FileFormat FederatedNpz { get; } =
        new(
            "federated-npz", "client0_X", "client0_y", "client0_test_X", "client0_test_y", "test_X", "test_y", "client0_upper_X",
            "client0_upper_y")
        {
            Example = "client0_X=..., client0_y=..., client1_X=..., ...",
            Remedy = "samples are client0_X and client0_y, client1_X, ..., test data client0_test_X and client0_test_y, ..., or "
                + "test_X and test_y; "
                + Others,
        };

    /// <summary>Sparse samples as text, for <c>data.source: libsvm</c>.</summary>
    public static FileFormat Libsvm { get; } = new("libsvm");

    /// <summary>Tables with typed columns, for <c>data.source: parquet</c>.</summary>
    public static FileFormat Parquet { get; } = new("parquet");

    /// <summary>Pictures in a folder for each class, for <c>data.source: images</c>.</summary>
    public static FileFormat Images { get; } = new("images");

    /// <summary>Samples client by client, as the benchmark LEAF writes them, for <c>data.source: leaf</c>.</summary>
    public static FileFormat Leaf { get; } = new("leaf");

    /// <summary>Plain text, for <c>data.source: text</c>.</summary>
    internal static FileFormat Text { get; } = new("text");

    /// <summary>The client of each training sample, for <c>data.partition.kind: file</c>.</summary>
    public static FileFormat Partition { get; } =
        new("partition", "client") { Example = "client=...", Remedy = "clients are in client; " + Others };

    /// <summary>Where training starts, for <c>model.init</c>.</summary>
    public static FileFormat Parameters { get; } = new("initial-parameters", "params", "mean_params", "adapters")
    {
        Example = "params=...",
        Remedy = "parameters are in params; " + Others,
    };

    /// <summary>A module of PyTorch, for <c>model.kind: torchscript</c>.</summary>
    public static FileFormat TorchScript { get; } = new("torchscript");

    /// <summary>The parameters of a model that a server cannot compute, for <c>model.kind: external</c>.</summary>
    internal static FileFormat ExternalModel { get; } = new("external-model");

    /// <summary>Difficulty of each sample, for <c>local.curriculum.score</c>; 0 stands for every client's number.</summary>
    public static FileFormat Scores { get; } = new("scores", "client0")
    {
        Example = "client0=..., client1=..., ...",
        Remedy = "scores are in client0, client1, ...; " + Others,
    };

    /// <summary>Who takes part in which round, for <c>participation.kind: trace</c>.</summary>
    public static FileFormat Trace { get; } = new("trace", "trace", "prob")
    {
        Example = "trace=...",
        Remedy = "rounds are in trace, probabilities in prob; " + Others,
    };

    /// <summary>A list of edges, for <c>topology.kind: edges</c>.</summary>
    public static FileFormat Edges { get; } = new("edges");

    /// <summary>Weights of neighbours, for <c>topology.kind: matrix</c>.</summary>
    public static FileFormat Weights { get; } = new("mixing-matrix", "W") { Example = "W=...", Remedy = "weights are in W; " + Others };

    /// <summary>Coordinates that stay, for option <c>frozen_mask</c> of <c>onebit_adam</c>.</summary>
    public static FileFormat Mask { get; } = new("mask", "mask") { Example = "mask=...", Remedy = "the mask is in mask; " + Others };

    /// <summary>Stored noise of differential privacy.</summary>
    public static FileFormat Noise { get; } = new("noise", "z") { Example = "z=...", Remedy = "numbers are in z; " + Others };

    /// <summary>Times of whole dispatches, for <c>devices.kind: durations</c>.</summary>
    public static FileFormat Durations { get; } = new("durations", "seconds", "nanoseconds")
    {
        Example = "seconds=...",
        Remedy = "durations are in seconds or in nanoseconds; " + Others,
    };

    /// <summary>How fast each client computes, for <c>devices.kind: trace</c>.</summary>
    public static FileFormat DeviceSpeeds { get; } = SpeedsOf("device-speeds");

    /// <summary>How fast each client sends and receives, for <c>network.kind: trace</c>: the same file may serve both.</summary>
    public static FileFormat LinkSpeeds { get; } = SpeedsOf("link-speeds");

    /// <summary>How fast messages go from node to node, for <c>network.kind: edges</c>.</summary>
    public static FileFormat EdgeSpeeds { get; } = new("edge-speeds", "from", "to", "bits_per_second", "latency_s");

    /// <summary>When each client is there, for <c>availability.kind: trace</c>.</summary>
    public static FileFormat Availability { get; } = new("availability", "client", "from_s", "to_s", "period_s")
    {
        Example = "client=..., from_s=..., to_s=...",
        Remedy = "clients are in client, the times between which they are there in from_s and to_s; " + Others,
    };

    /// <summary>Which updates were added up when, for <c>schedule.kind: trace</c>.</summary>
    public static FileFormat Events { get; } = new(
        "events", "aggregation", "client", "version", "time_ns", "staleness", "dispatched_ns", "trained_ns", "arrived_ns", "bytes_up",
        "aggregation_ns")
    {
        Example = "aggregation=..., client=..., version=...",
        Remedy = "the events of a run are in its events.npz; " + Others,
    };

    /// <summary>What stands between the parentheses of <c>numpy.savez(path, …)</c>.</summary>
    public string Example { get; private init; } = "";

    /// <summary>What to do with arrays that nobody reads.</summary>
    public string Remedy { get; private init; } = "";

    private static FileFormat SpeedsOf(string section) => new(section, "client", "ns_per_sample", "up_bps", "down_bps", "latency_s")
    {
        Example = "client=..., ns_per_sample=..., up_bps=..., down_bps=..., latency_s=...",
        Remedy = "the columns are client, ns_per_sample, up_bps, down_bps and latency_s; " + Others,
    };
}
