using System.Text.Json;

namespace Starling.Training.Tests.Data.Sources;

/// <summary>The files of the benchmark LEAF.</summary>
public sealed class LeafSourceTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Users_AreClientsInTheOrderOfTheirNames()
    {
        Directory.CreateDirectory(_folder["train"]);
        Write("train/1.json", ("f2", "[[1, 0.5], [2, 3]]", "[7, 0]"), ("f1", "[[4, 5]]", "[1]"));
        Write("train/2.json", ("f0", "[[6, 7]]", "[2]"));
        var data = Load(_folder["train"], ("test_path", Write("test.json", ("f1", "[[8, 9]]", "[3]"), ("f0", "[[10, 11]]", "[4]"))));

        Assert.Equal([1, 0.5f, 2, 3, 4, 5, 6, 7], Features(data.Train));
        Assert.Equal([7, 0, 1, 2], data.Train.Labels.ToArray());
        Assert.Equal([[3], [2], [0, 1]], Enumerable.Range(0, 3).Select(client => data.Partition.Samples(client).ToArray()));
        Assert.Equal([[1], [0], []], Enumerable.Range(0, 3).Select(client => data.ClientTests!.Partition.Samples(client).ToArray()));
        Assert.Contains("3 clients; f0 is client 0, f1 is client 1, f2 is client 2", data.Notes[^1]);
    }

    [Fact]
    public void AByteOrderMark_IsNoPartOfTheText()
    {
        const string text = """{"user_data": {"a": {"x": [[1, 2]], "y": [0]}}}""";

        Assert.Equal([1, 2], Features(Load(_folder.Write("a.json", "\uFEFF" + text)).Train));
        Assert.Equal([1, 2], Features(Load(_folder.Write("a.json", [0xff, 0xfe, .. System.Text.Encoding.Unicode.GetBytes(text)])).Train));
    }

    [Fact]
    public void TestUsers_MayBeOthers()
    {
        var data = Load(Write("a.json", ("a", "[[1]]", "[0]")), ("test_path", Write("b.json", ("b", "[[1]]", "[0]"))));

        Assert.Equal((1, null), (data.Test!.Count, data.ClientTests));
    }

    [Fact]
    public void Texts_AreNumberedAsLeafDoes()
    {
        var data = Load(Write("a.json", ("JULIET", """["\n az", "}AZ0"]""", """["!", "]"]""")));

        Assert.Equal([0, 1, 53, 78, 79, 25, 50, 11], Features(data.Train));
        Assert.Equal([2, 52], data.Train.Labels.ToArray());
        Assert.Equal((80, 4), (data.Train.Classes, data.Train.Features));
        Assert.Equal(("\n", "}"), (data.ClassNames![0], data.ClassNames[79]));
        Refusal.Says("a.json, user 'a', sample 1: character 'é' is not one of the 80", () => Load(Write("a.json", ("a", """["ab", "é!"]""", """["a", "b"]"""))));
        Refusal.Says("sample 1: the sample has 3 values and earlier samples have 2", () => Load(Write("a.json", ("a", """["ab", "abc"]""", """["a", "b"]"""))));
        Refusal.Says("sample 1: the label (y) of a text sample must be a single character", () => Load(Write("a.json", ("a", """["a.jpg"]""", "[1]"))));
    }

    [Fact]
    public void LongFiles_AreReadPieceByPiece()
    {
        var x = Enumerable.Range(0, 3000).Select(i => Enumerable.Range(0, 50).Select(j => i + (j / 64.0)));
        var data = Load(Write("a.json", ("a", JsonSerializer.Serialize(x), JsonSerializer.Serialize(Enumerable.Repeat(1, 3000)))));

        Assert.Equal(Enumerable.Range(0, 150_000).Select(i => (i / 50) + (i % 50 / 64f)), Features(data.Train));
    }

    [Fact]
    public void UnusableSamples_AreNamed()
    {
        Refusal.Says("user 'a', sample 1: the sample has 1 values and earlier samples have 2", () => Load(Write("a.json", ("a", "[[1, 2], [3]]", "[0, 1]"))));
        Refusal.Says("user 'a': there are 2 samples (x), but 1 labels (y)", () => Load(Write("a.json", ("a", "[[1], [3]]", "[0]"))));
        Refusal.Says("user 'b': there are no samples; remove the user", () => Load(Write("a.json", ("a", "[[1]]", "[0]"), ("b", "[]", "[]"))));
        Refusal.Says("user 'a', sample 0: '1e39' is not a finite number in float32", () => Load(_folder.Write("a.json", """{"user_data": {"a": {"x": [[1e39]], "y": [1]}}}""")));
        Refusal.Says("sample 0: the sample must be a list of numbers or a string", () => Load(Write("a.json", ("a", """[["id", "text"]]""", "[0]"))));
        Refusal.Says("some labels (y) are numbers and others are text", () => Load(Write("a.json", ("a", "[[1], [2]]", """[0, "b"]"""))));
        Directory.CreateDirectory(_folder["train"]);
        Write("train/1.json", ("a", "[[1]]", "[0]"));
        Write("train/2.json", ("a", "[[1]]", "[0]"));
        Refusal.Says("train/2.json, user 'a': another user has the same name", () => Load(_folder["train"]));
        Refusal.Says("b.json: the test samples have 2 values and those of", () => Load(Write("a.json", ("a", "[[1]]", "[0]")), ("test_path", Write("b.json", ("a", "[[1, 2]]", "[0]")))));
    }

    [Fact]
    public void UnusableFiles_AreRefused()
    {
        var text = File.ReadAllText(Write("a.json", ("a", "[[1, 2]]", "[0]")));
        Refusal.Says("a.json: this is not JSON in the LEAF format", () => Load(_folder.Write("a.json", text[..^8])));
        Refusal.Says("a.json: this is not JSON in the LEAF format", () => Load(_folder.Write("a.json", [.. "{\"user_data\": {\""u8, 0xff, .. "\": 1}}"u8])));
        Refusal.Says("a.json: no samples were found; LEAF files store them under user_data", () => Load(_folder.Write("a.json", """{"users": ["a"]}""")));
        Refusal.Says("there is no such file", () => Load(_folder["nothing"]));
    }

    private static float[] Features(Dataset data)
    {
        var features = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], features);
        return features;
    }

    private static FederatedData Load(string path, params (string Name, object? Value)[] options) =>
        Given.Task.Load(LeafSource.Kind, [("path", path), .. options]);

    private string Write(string name, params (string User, string X, string Y)[] users)
    {
        var data = string.Join(", ", users.Select(user => $$"""
            "{{user.User}}": {"x": {{user.X}}, "y": {{user.Y}}}
            """));
        return _folder.Write(name, $$"""{"users": [], "num_samples": [9], "user_data": { {{data}} } }""");
    }
}
