namespace Starling.Training.Tests.Files.Pickles;

public sealed class PickleReaderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [NumPyTheory]
    [InlineData(0)]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(5)]
    public void Values_ComeBackAsTheyWere(int protocol)
    {
        var read = Dump("{1: {'a': [1, -2, 3.5, 2**40, True, None], 'ü': ('x', 'Ω\\\\')}, 2: {'same': [same, same]}}", protocol);

        var all = Assert.IsType<Dictionary<object, object?>>(read);
        var first = Assert.IsType<Dictionary<object, object?>>(all[1L]);
        Assert.Equal([1L, -2L, 3.5, 1L << 40, true, null], Assert.IsType<List<object?>>(first["a"]));
        Assert.Equal(["x", "Ω\\"], Assert.IsType<List<object?>>(first["ü"]));
        Assert.Equal([[0L, 300L], [0L, 300L]], Assert.IsType<List<object?>>(Assert.IsType<Dictionary<object, object?>>(all[2L])["same"]).Cast<List<object?>>());
    }

    [NumPyFact]
    public void Objects_AreRefusedByName()
    {
        Refusal.Says("numpy", () => Dump("np.load", 4));
        Refusal.Says("only numbers, strings, lists and dictionaries are supported", () => Dump("print", 2));
    }

    [NumPyFact]
    public void NumPyScalars_AreNumbers() =>
        Assert.Equal([1.5, -2L, true], Assert.IsType<List<object?>>(Dump("[np.float32(1.5), np.int16(-2), np.bool_(1)]", 2)));

    [Fact]
    public void DeepNesting_IsRejected() => Refusal.Says("100 levels", () => PickleReader.Read(_folder.Write("x.pkl", new string('(', 200))));

    [Theory]
    [InlineData("")]
    [InlineData("hello\n")]
    [InlineData("a.")]
    [InlineData("(e.")]
    [InlineData("]Ku.")]
    [InlineData("q\u0001.")]
    public void Damage_IsRefused(string bytes)
    {
        File.WriteAllText(_folder["x.pkl"], bytes);
        Refusal.Says("x.pkl", () => PickleReader.Read(_folder["x.pkl"]));
    }

    public void Dispose() => _folder.Dispose();

    private object? Dump(string value, int protocol)
    {
        NumPy.Run(_folder.Path, $"import pickle; same = [0, 300]; pickle.dump({value}, open('a.pkl', 'wb'), protocol={protocol})");
        return PickleReader.Read(_folder["a.pkl"]);
    }
}
