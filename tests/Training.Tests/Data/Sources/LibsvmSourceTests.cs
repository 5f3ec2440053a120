using System.IO.Compression;
using System.Text;
using ICSharpCode.SharpZipLib.BZip2;

namespace Starling.Training.Tests.Data.Sources;

/// <summary>Svmlight files.</summary>
public sealed class LibsvmSourceTests : IDisposable
{
    private const string Samples = "-1 2:0.5 4:1 # a comment\n\n# another\n+1 1:-3e2\t3:.25 \r\n-1\n+1 4:7";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("plain")]
    [InlineData("gzip")]
    [InlineData("bzip2")]
    [InlineData("bzip2 in two streams")]
    public void Samples_HaveZerosWhereNothingIsNamed(string packing)
    {
        var data = Load(Packed(packing));

        Assert.Equal([0, 0.5f, 0, 1, -300, 0, 0.25f, 0, 0, 0, 0, 0, 0, 0, 0, 7], Features(data.Train));
        Assert.Equal([0, 1, 0, 1], data.Train.Labels.ToArray());
        Assert.Equal(["-1", "1"], data.ClassNames);
        Assert.Contains("a.svm, labels: 2 labels are mapped to classes 0 to 1: -1 is class 0, 1 is class 1", Assert.Single(data.Notes));
    }

    [Theory]
    [InlineData("\uFEFF-1 1:2\n1 1:3\n")]
    [InlineData("-1 1:2\r1 1:3")]
    [InlineData("-1 1:2\r\n\r\n1 1:3\r\n")]
    public void MarksAndLineEndsOfOtherSystems_AreNoPartOfTheSamples(string text)
    {
        var data = Load(Encoding.UTF8.GetBytes(text));

        Assert.Equal([2, 3], Features(data.Train));
        Assert.Equal(["-1", "1"], data.ClassNames);
    }

    [Fact]
    public void LabelsOfARegression_StayNumbers() => Assert.Equal(
        [-1f, 1, -1, 1],
        Load(Encoding.UTF8.GetBytes(Samples), Given.Task with { Labels = LabelUse.Targets }).Train.Targets.ToArray());

    [Fact]
    public void TrainingAndTestSamples_HaveTheSameFeatures()
    {
        var test = _folder.Write("a.t", "1 6:1\n");
        var data = Load("0 2:1\n1 1:1\n"u8, ("test_path", test));

        Assert.Equal((6, 2), (data.Train.Features, data.Train.Count));
        Assert.Equal([0, 0, 0, 0, 0, 1], Features(data.Test!));
        Assert.Equal(9, Load("0 2:1\n1 1:1\n"u8, ("test_path", test), ("features", 9)).Test!.Features);
        Refusal.Says("a.t, line 1: index 6 exceeds data.features (5)", () => Load("0 2:1\n"u8, ("test_path", test), ("features", 5)));
    }

    [Fact]
    public void LongLines_AreReadWhole()
    {
        var line = "1 " + string.Join(' ', Enumerable.Range(1, 100_000).Select(i => $"{i}:{i}")) + "\n";
        var data = Load(Encoding.UTF8.GetBytes("0 1:1\n" + line + line));

        Assert.Equal((3, 100_000), (data.Train.Count, data.Train.Features));
        Assert.Equal(Enumerable.Range(1, 100_000).Select(i => (float)i), Features(data.Train)[200_000..]);
    }

    [Theory]
    [InlineData("1 0:1", "line 2: found index 0, but indices start at 1; add 1 to every index")]
    [InlineData("1 3:1 2:1", "line 2: index 2 follows 3, but indices must be in ascending order; sort them")]
    [InlineData("1 3:1 3:1", "line 2: index 3 appears twice; remove one")]
    [InlineData("1 8:1", "line 2: index 8 exceeds data.features (7); increase data.features, or remove the key")]
    [InlineData("1 2:x", "line 2: value 'x' at index 2 is not a finite number in float32")]
    [InlineData("1 2:nan", "line 2: value 'nan' at index 2 is not a finite number")]
    [InlineData("1 2:-inf", "line 2: value '-inf' at index 2 is not a finite number")]
    [InlineData("1 2:1e39", "line 2: value '1e39' at index 2 is not a finite number")]
    [InlineData("1 2:", "line 2: value '' at index 2 is not a finite number")]
    [InlineData("1 2", "line 2: '2' does not have the form index:value")]
    [InlineData("1 -2:1", "line 2: '-2:1' does not have the form index:value")]
    [InlineData("1 qid:3 2:1", "line 2: 'qid:3' groups samples for ranking, which is not supported; remove qid from all lines")]
    [InlineData("1,2 1:1", "line 2: label '1,2' must be a single finite number")]
    [InlineData("nan 1:1", "line 2: label 'nan' must be a single finite number")]
    public void UnusableLine_IsNamed(string line, string expected) =>
        Refusal.Says($"a.svm, {expected}", () => Load(Encoding.UTF8.GetBytes($"1 1:1\n{line}\n"), ("features", 7)));

    [Fact]
    public void UnusableFile_IsRefused()
    {
        Refusal.Says("a.svm: there are no samples in the file", () => Load("# nothing\n"u8));
        Refusal.Says("no sample has a feature", () => Load("1\n0\n"u8));
        Refusal.Says("expected svmlight text, but found a zip archive", () => Load("PK\x03\x04"u8));
        Refusal.Says("a.svm: 2 samples with 2000000000 features need 16 GB, but the limit is", () => Load("1 1:1\n0 2000000000:1\n"u8));
        foreach (var packing in (string[])["gzip", "bzip2"])
        {
            var whole = Packed(packing);
            Refusal.Says("a.svm: the file ", () => Load(whole.AsSpan(0, whole.Length / 2)));
        }

        var wrong = Packed("bzip2");
        wrong[12] ^= 1;
        Refusal.Says("a.svm: the file is damaged", () => Load(wrong));
    }

    private static byte[] Packed(string packing)
    {
        var (text, file) = (Encoding.UTF8.GetBytes(Samples), new MemoryStream());
        int[] ends = packing.EndsWith("streams", StringComparison.Ordinal) ? [9, text.Length] : [text.Length];
        foreach (var (part, end) in ends.Index())
        {
            using Stream packed = packing switch
            {
                "plain" => new BufferedStream(file),
                "gzip" => new GZipStream(file, CompressionMode.Compress, leaveOpen: true),
                _ => new BZip2OutputStream(file) { IsStreamOwner = false },
            };
            packed.Write(text.AsSpan((part == 0 ? 0 : ends[part - 1])..end));
        }

        return file.ToArray();
    }

    private static float[] Features(Dataset data)
    {
        var features = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], features);
        return features;
    }

    private FederatedData Load(ReadOnlySpan<byte> content, params (string Name, object? Value)[] options) => Load(content, Given.Task, options);

    private FederatedData Load(ReadOnlySpan<byte> content, DataTask task, params (string Name, object? Value)[] options) =>
        task.Load(LibsvmSource.Kind, [("path", _folder.Write("a.svm", content.ToArray())), ("clients", 1), ("test_fraction", 0.0), .. options]);
}
