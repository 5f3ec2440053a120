using System.Security.Cryptography;
using System.Text;
using Starling.Training.Data.Sources;

namespace Starling.Joining;

/// <summary>Creates the message Ready, which has everything that a client tells about its samples before it trains.</summary>
/// <param name="programHash">The hash of the client's plug-in if the server has sent its own, and otherwise empty.</param>
internal sealed class ReadyMessage(JoinRequest request, Welcome welcome, StateFolder folder, SiteData data, string programHash)
{
    private const int SecretBytes = 32;
    private const int SecretIdBytes = 8;

    /// <exception cref="InputException">The samples do not fit the experiment.</exception>
    public Ready CreateForStatistics(OfferedExperiment offer)
    {
        var needed = offer.Statistics!;
        var (train, _) = data.Load(offer.Experiment, request.Client);
        var own = needed.Compute(train);
        var ready = Create(train.Count);
        ready.Statistics = new()
        {
            Counts = { own.Columns.Select(column => column.Count) },
            Means = { own.Columns.Select(column => column.Mean) },
            SquaredDeviations = { needed.NeedsDeviations ? own.Columns.Select(column => column.SquaredDeviations) : [] },
            ClassCounts = { own.ClassCounts },
        };
        AtomicFile.Write(folder.StatisticsFile, $"{ready.Statistics}\n");
        var verb = request.DryRun is null ? "sending" : "would send";
        request.Report($"{verb} the statistics in {Path.GetRelativePath(".", folder.StatisticsFile)}");
        if (needed.DescribeWithheld(own) is { } withheld)
            request.Report($"note: columns with fewer than ten values are withheld: {withheld}.");
        return ready;
    }

    public Ready CreateForTraining(ExternalSetup setup)
    {
        var (train, test) = setup.SampleHashes;
        ReportChange($"{train} {test}\n");
        var secret = ReadSecret();
        var ready = Create(setup.Objective.SampleCount);
        ready.KernelSignature = setup.Kernels.ToString();
        ready.Evaluates = test is not null;
        ready.TrainHash = HashWithKey(secret, train);
        ready.TestHash = test is null ? ByteString.Empty : HashWithKey(secret, test);
        return ready;
    }

    private static ByteString HashWithKey(byte[] secret, string hash) =>
        ByteString.CopyFrom([.. SHA256.HashData(secret)[..SecretIdBytes], .. HMACSHA256.HashData(secret, Encoding.ASCII.GetBytes(hash))]);

    private static byte[] HashNames(IEnumerable<string> names) => SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', names)));

    // All later keys are supported, because reading the configuration rejects those that this version does not know.
    private Ready Create(int samples)
    {
        var ready = new Ready
        {
            Samples = (uint)samples,
            LaterKeys = { welcome.LaterKeys },
            ProgramSha256 = programHash,
            LeastSum = (uint)(request.Secure ?? 0),
        };
        if (data.Reader!.OwnColumns is not { } columns)
            return ready;

        request.Report($"the experiment names no columns, so the features are {Names.List(columns, "columns")}");
        if (SiteReader.AreNumbered(columns))
            return ready;
        string[] keys = [.. columns.Select(Names.KeyOf)];
        ready.ColumnHashes = ByteString.CopyFrom([.. HashNames(keys.Order(StringComparer.Ordinal)), .. HashNames(keys)]);
        return ready;
    }

    private void ReportChange(string hashes)
    {
        if (File.Exists(folder.HashFile) && File.ReadAllText(folder.HashFile) != hashes)
            request.Report("note: the samples differ from those with which this client last joined the experiment. The run records this.");
        if (request.DryRun is null)
            AtomicFile.Write(folder.HashFile, hashes);
    }

    // All experiments share the secret, so that their test samples can be compared.
    private byte[] ReadSecret()
    {
        using var file = SharedFile.OpenLocked(Path.Combine(request.StateFolder, $".secret-{request.Client}"));
        var secret = new byte[SecretBytes];
        if (file.Length == SecretBytes)
        {
            file.ReadExactly(secret);
            return secret;
        }

        SystemSecrets.Draw(secret);
        file.SetLength(0);
        file.Write(secret);
        DiskFlush.FlushStream(file);
        return secret;
    }
}
