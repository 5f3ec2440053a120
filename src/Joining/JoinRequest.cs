namespace Starling.Joining;

/// <summary>The settings of an external client: the experiment to join, the client's ID and its data.</summary>
/// <param name="Server">URL of the server.</param>
/// <param name="Experiment">The experiment ID. If empty, the client joins the only experiment that is waiting for clients.</param>
/// <param name="Client">The client ID, 0-based. The experiment determines which IDs belong to external clients.</param>
/// <param name="Samples">
/// The client's training samples. They are never sent to the server. Empty if a file, a task or the server of a test bed has them.
/// </param>
/// <param name="StateFolder">
/// The directory for the client state between rounds. It is created if it does not exist. A client that loses its state cannot resume.
/// </param>
public sealed record JoinRequest(Uri Server, string Experiment, int Client, Dataset Samples, string StateFolder)
{
    /// <summary>
    /// URLs of further servers of the same cluster. Whenever a connection fails, the client tries the next one, and after the last one
    /// <see cref="Server"/> again. The default is none.
    /// </summary>
    public IReadOnlyList<Uri> FallbackServers { get; init; } = [];

    /// <summary>
    /// A CSV or NPZ file that replaces <see cref="Samples"/>. It is read for each experiment, whose columns and classes are matched by
    /// name. The default is null.
    /// </summary>
    public string? DataFile { get; init; }

    /// <summary>
    /// A CSV or NPZ file of test samples. The server receives their number and the model's metrics on them. With the
    /// default, null, the client does not evaluate.
    /// </summary>
    public string? TestDataFile { get; init; }

    /// <summary>
    /// Test samples in memory, in place of <see cref="TestDataFile"/>. The client rejects them together with that file, a task, a test
    /// bed, secure aggregation or a privacy rule. The default is null.
    /// </summary>
    public Dataset? TestSamples { get; init; }

    /// <summary>The label column of CSV files. The default, null, is that of the experiment, or else <c>label</c>.</summary>
    public string? LabelColumn { get; init; }

    /// <summary>
    /// A YAML file that lists the allowed values, or a range, for keys of the experiment. The client declines other experiments before it
    /// reads its samples. With the default, null, it accepts all.
    /// </summary>
    public string? AllowFile { get; init; }

    /// <summary>Whether the user has given training or test samples, which a test bed would ignore.</summary>
    internal bool HasOwnSamples => Samples.Count > 0 || DataFile is not null || HasTestSamples;

    internal bool HasTestSamples => TestDataFile is not null || TestSamples is not null;

    /// <summary>If set, it receives the experiment file, and the client leaves after checking its samples.</summary>
    internal Action<string>? DryRun { get; init; }

    /// <summary>Whether the client evaluates on the test samples of its task. The default is false.</summary>
    public bool EvaluatesTask { get; init; }

    /// <summary>Whether the server gets the text of exceptions, which may quote samples. By default, it gets only their type.</summary>
    public bool SharesErrors { get; init; }

    /// <summary>
    /// The token that the server issued for this client, or null if the server does not require authentication. White space around it
    /// is ignored.
    /// </summary>
    public string? Token { get; init; }

    /// <summary>The algorithms, models and other components that the experiment can use. The default is the built-in catalogue.</summary>
    public Catalogue Catalogue { get; init; } = Catalogue.BuiltIn;

    /// <summary>
    /// The local model file, if the experiment's model is defined in one, such as a TorchScript module. The server does not send files. The
    /// default is null, for models that need no file.
    /// </summary>
    public string? ModelFile { get; init; }

    /// <summary>
    /// Where the client trains: cpu, cuda or cuda:N. With the default, null, a built-in model uses a GPU if there is one, and a Python
    /// model the CPU.
    /// </summary>
    public string? Device { get; init; }

    /// <summary>
    /// How long to retry while the server is unavailable or, if <see cref="Experiment"/> is empty, while no experiment is waiting for
    /// clients. The default is 300 seconds. <see cref="Timeout.InfiniteTimeSpan"/> means no limit.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is any other negative time.</exception>
    public TimeSpan Retry
    {
        get;
        init => field = value >= TimeSpan.Zero || value == Timeout.InfiniteTimeSpan
            ? value
            : throw new ArgumentOutOfRangeException(nameof(Retry), value, "Use a time of at least zero, or Timeout.InfiniteTimeSpan.");
    } = TimeSpan.FromSeconds(300);

    /// <summary><see cref="Retry"/>, for comparisons with an elapsed time.</summary>
    internal TimeSpan RetryLimit => Retry == Timeout.InfiniteTimeSpan ? TimeSpan.MaxValue : Retry;

    /// <summary>
    /// If set, the client takes part only in secure aggregation over at least this many clients (3 to 151). With the default, null, it
    /// follows the experiment, and sends unmasked updates if the experiment has no <c>secure_aggregation</c> section.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not in the range 3 to 151.</exception>
    public int? Secure
    {
        get;
        init => field = value is null or (>= SecureTerms.LeastClients and <= SecureTerms.MostHolders)
            ? value
            : throw new ArgumentOutOfRangeException(
                nameof(Secure), value, "The minimum number of clients for secure aggregation must be from 3 to 151.");
    }

    /// <summary>Generates the secrets for secure aggregation. Tests that search for leaked secrets substitute known values.</summary>
    internal DrawSecret Draw { get; init; } = SystemSecrets.Draw;

    /// <summary>Receives progress messages, one line each, from any thread. The default ignores them.</summary>
    public Action<string> Report { get; init; } = _ => { };

    /// <summary>Receives what the client is doing, from any thread, and null when its connection ends.</summary>
    internal Action<JoinProgress?> Progress { get; init; } = _ => { };
}

/// <summary>The outcome of taking part in an experiment.</summary>
/// <param name="Reason">The reason why the client stopped.</param>
/// <param name="Message">The final hash of a complete experiment, 64 hexadecimal digits; otherwise an explanation.</param>
public sealed record JoinEnd(JoinEndReason Reason, string Message)
{
    /// <summary>The path of the final model, a safetensors file, or null if the server did not share it.</summary>
    public string? FinalModelFile { get; init; }
}

/// <summary>The reason why a client stopped taking part in an experiment.</summary>
public enum JoinEndReason
{
    /// <summary>The experiment is complete.</summary>
    Complete,

    /// <summary>A loss or parameter of the experiment became infinite or NaN.</summary>
    Diverged,

    /// <summary>
    /// The experiment was cancelled or failed, the server rejected the client, or the server was unavailable or had no experiment to join
    /// for longer than <see cref="JoinRequest.Retry"/>.
    /// </summary>
    Refused,
}
