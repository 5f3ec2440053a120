using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Security.Cryptography;
using Starling.Algorithms.Secure;
using Starling.Algorithms.Tests.Federated;
using Starling.Algorithms.Tests.Gossip;

namespace Starling.Algorithms.Tests.Numerics;

/// <summary>
/// Draws, norms, compressors, participation and every algorithm give the same bits with vectors of 512, 256 and 128 bits, and in software.
/// </summary>
[Integration]
public sealed class SameBitsTests
{
    /// <summary>What is computed, with its hash. A change here changes recorded results.</summary>
    private const string Expected =
        """
        draws 56abaadb9b933c05
        rates 951e65ff52ea970b
        vectors 76590d95c9cd3801
        compressors e325c593ffd7bcb3
        participation eeb6d91067b5be10
        topologies 1686b61492d81452
        algorithms 2bca82b14b428520
        gossip c93cc6253868a77d
        rounding cbf38a956c3c9e6d
        ifca a2f8254149803797
        sgp 99db96396ba6b2b8
        zero fb759123fa346442
        optex 0ba5cdd371565f86
        """;

    /// <summary>Algorithms with a line of their own. Add a new one here, so that the hashes of the others stay as they are.</summary>
    private static readonly string[] _ownLines = ["ifca", "sgp", "zero", "optex"];

    [Slow]
    [Fact]
    public async Task Bits_DoNotDependOnTheProcessor()
    {
        string[] settings = ["EnableAVX512=1", "EnableAVX512=0", "EnableAVX2=0", "EnableHWIntrinsic=0"];

        Assert.All(await Task.WhenAll(settings.Select(OutputWith)), output => Assert.Equal(Expected, output, ignoreLineEndingDifferences: true));
    }

    private static async Task<string> OutputWith(string setting)
    {
        var start = new ProcessStartInfo("dotnet", [typeof(SameBitsTests).Assembly.Location]);
        start.Environment["DOTNET_" + setting.Split('=')[0]] = setting.Split('=')[1];
        return (await TestProcess.RunAsync(start)).Output.Trim();
    }

    private static void Main()
    {
        Print("draws", Draws());
        Print("rates", Rates());
        Print("vectors", Vectors());
        Print("compressors", Wire.Kinds.Cast<object[]>().SelectMany(kind => Wire.Bytes(Wire.Compressor((string)kind[0]).Pack(Wire.Normal(1003), Wire.Key))));
        Print("participation", Participation());
        Print("topologies", Bytes(((string[])["ring", "exponential"]).Select(kind => Spectrum.Lambda([Graphs.Of(kind, 8)]))));
        Print("algorithms", EveryServerBasedAlgorithmTests.StatesAfter(3, name => !_ownLines.Contains(name)));
        Print("gossip", EveryDecentralisedAlgorithmTests.StatesAfter(3, name => !_ownLines.Contains(name)));
        Print("rounding", Rounded(16).Concat(Rounded(32)));
        foreach (var name in _ownLines)
            Print(name, EveryServerBasedAlgorithmTests.StatesAfter(3, name.Equals).Concat(EveryDecentralisedAlgorithmTests.StatesAfter(3, name.Equals)));
    }

    private static void Print(string name, IEnumerable<byte> bytes) =>
        Console.WriteLine($"{name} {Convert.ToHexStringLower(SHA256.HashData(bytes.ToArray()))[..16]}");

    private static IEnumerable<byte> Draws()
    {
        var random = new RandomKey(5).Stream(Purpose.Synthetic);
        return Bytes(
        [
            .. Enumerable.Range(0, 1000).Select(_ => random.NextNormal()), .. random.NextDirichlet(0.1, 200), .. random.NextDirichlet(5, 200),
            .. Enumerable.Range(1, 100).Select(i => random.NextGamma(i / 10.0)), .. random.NextPermutation(300).Select(i => (double)i),
        ]);
    }

    private static IEnumerable<byte> Rates()
    {
        var options = new LocalOptions { LearningRate = 0.1, LearningRateDecay = 0.997 };
        return Bytes(Enumerable.Range(1, 500).Select(options.RateAt));
    }

    private static IEnumerable<byte> Vectors()
    {
        var (x, y) = (Wire.Normal(1003), Wire.Normal(1003, seed: 2));
        var exponential = PortableMath.Exp(Vector512.Create(x.Values));
        return
        [
            .. Bytes([x.Dot(y), x.Norm(), x.Norm1(), .. Enumerable.Range(0, 16).Select(i => (double)exponential[i])]),
            .. MemoryMarshal.AsBytes((x / (y.Abs().Sqrt() + x)).Values), .. MemoryMarshal.AsBytes(Vector.Combine(0.3, x, -1.7, y).Values),
        ];
    }

    private static byte[] Rounded(int bits)
    {
        var integers = new byte[5003 * bits / 8];
        new GridRounding(new(bits, 100, 2, null), Wire.Key).Write(Wire.Normal(5003), 1, integers);
        return integers;
    }

    private static IEnumerable<byte> Participation()
    {
        var key = new RandomKey(9);
        var chances = LabelProbabilities.Draw(key, [.. Enumerable.Range(0, 50).Select(i => new[] { i, 50 - i, 7 })], 0.3, 0.02, 0.5);
        IParticipation[] kinds =
        [
            new BernoulliParticipation(key, chances), new MarkovParticipation(key, chances, 0.3), new CyclicParticipation(key, chances, 20),
            new UniformParticipation(key, 50, 7),
        ];
        return Bytes([.. chances, .. kinds.SelectMany(kind => Enumerable.Range(1, 30).SelectMany(kind.Participants)).Select(i => (double)i)]);
    }

    private static IEnumerable<byte> Bytes(IEnumerable<double> numbers) => numbers.SelectMany(BitConverter.GetBytes);
}
