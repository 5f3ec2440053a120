namespace Starling.Training.Tests.Data.Sources;

/// <summary>What becomes of labels, by what they are to the model.</summary>
public sealed class LabelTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("1 -1 1", new[] { "-1", "1" }, new[] { 1, 0, 1 })]
    [InlineData("0.5 -2 10 -2.0", new[] { "-2", "0.5", "10" }, new[] { 1, 0, 2, 0 })]
    [InlineData("dog cat Emu", new[] { "Emu", "cat", "dog" }, new[] { 2, 1, 0 })]
    public void LabelsThatAreNoClasses_AreNumberedAscending(string labels, string[] names, int[] classes)
    {
        var data = Load(labels);

        Assert.Equal(names, data.ClassNames);
        Assert.Equal(classes, data.Train.Labels.ToArray());
        Assert.Equal(names.Length, data.Train.Classes);
        Assert.Contains($"column 'label': {names.Length} labels are mapped to classes 0 to {names.Length - 1}: {names[0]} is class 0", Assert.Single(data.Notes));
    }

    [Fact]
    public void LabelsThatDifferInCase_AreOneClass() =>
        Assert.Contains(": cat is class 0, dog is class 1.", Assert.Single(Load("CAT cat dog cat").Notes));

    [Theory]
    [InlineData("cat.")]
    [InlineData("ｃａｔ")]
    public void LabelsThatLookAlike_AreRejected_UnlessTheClassesAreCounted(string other)
    {
        Refusal.Says($"the labels 'cat', '{other}' look alike", () => Load($"cat dog {other}"));
        Assert.Equal(3, Load($"cat dog {other}", options: ("classes", 3)).ClassNames!.Count);
    }

    [Fact]
    public void CategoriesThatLookAlike_AreRejected()
    {
        var path = _folder.Write("b.csv", "ward,label\nnorth,0\nnorth.,1\nsouth,1\n");

        Refusal.Says(
            "in column 'ward', 'north', 'north.' look alike",
            () => Given.Task.Load(CsvSource.Kind, ("path", path), ("clients", 1), ("test_fraction", 0.0), ("categories", "auto")));
    }

    [Theory]
    [InlineData("0 1 2", 3, null)]
    [InlineData("0.0 1.0 2", 3, null)]
    [InlineData("1 2 3", 4, "data.classes is 4; no sample has class 0")]
    [InlineData("0 1 4", 5, "data.classes is 5; no sample has class 2, 3")]
    public void WholeNumbersFromZero_StayAsTheyAre(string labels, int classes, string? note)
    {
        var data = Load(labels);

        Assert.Null(data.ClassNames);
        Assert.Equal(classes, data.Train.Classes);
        Assert.Equal(labels.Split(' ').Select(text => (int)double.Parse(text, System.Globalization.CultureInfo.InvariantCulture)), data.Train.Labels.ToArray());
        if (note is null)
            Assert.Empty(data.Notes);
        else
            Assert.Contains(note, Assert.Single(data.Notes));
    }

    [Fact]
    public void TheNumberOfClasses_MayBeLarger()
    {
        Assert.Equal(5, Load("0 1", LabelUse.Classes, ("classes", 5)).Train.Classes);
        Assert.Equal(5, Load("a b", LabelUse.Classes, ("classes", 5)).Train.Classes);
        Refusal.Says("data.classes: 2 is too small, because the labels of", () => Load("0 1 2", LabelUse.Classes, ("classes", 2)));
    }

    [Fact]
    public void LabelsThatAreAllDifferent_AreNoClasses() => Refusal.Says(
        "200 distinct labels, such as 'c0', in 200 samples are too many to be classes",
        () => Load(string.Join(' ', Enumerable.Range(0, 200).Select(i => $"c{i}"))));

    [Theory]
    [InlineData("485610 580501 3")]
    [InlineData("2774641 2583949 3")]
    [InlineData("-1 1 0.5")]
    public void Targets_AreNumbersWhateverTheirType(string labels)
    {
        var data = Load(labels, LabelUse.Targets);

        Assert.Equal(0, data.Train.Classes);
        Assert.True(data.Train.Labels.IsEmpty);
        Assert.Empty(data.ClassCounts(0));
        Assert.Equal(labels.Split(' ').Select(text => float.Parse(text, System.Globalization.CultureInfo.InvariantCulture)), data.Train.Targets.ToArray());
    }

    [Fact]
    public void WholeTargets_HashAsWhatIsStored()
    {
        var (classes, targets) = (Load("0 3 1"), Load("0 3 1", LabelUse.Targets));

        Assert.Equal(classes.Sha256, targets.Sha256);
        Assert.NotEqual(classes.Sha256, Load("0 3 2", LabelUse.Targets).Sha256);
    }

    [Fact]
    public void TextTargets_AreRefused() =>
        Refusal.Says("column 'label': 'a' is text, but half_squared_error needs numeric targets", () => Load("a b", LabelUse.Targets));

    [NumPyTheory]
    [InlineData("y=np.array([2774641, 3])", LabelUse.Targets, 0)]
    [InlineData("y=np.array([3, 1], 'u1')", LabelUse.Targets, 0)]
    [InlineData("y=np.array([0.0, 1.0], 'f4')", LabelUse.Classes, 2)]
    [InlineData("y=np.array([True, False])", LabelUse.Classes, 2)]
    [InlineData("y=np.array(['b', 'a'])", LabelUse.Classes, 2)]
    [InlineData("y=np.array([-1, 1])", LabelUse.Classes, 2)]
    public void NpzLabels_OfEveryType(string labels, LabelUse use, int classes)
    {
        NumPy.Run(_folder.Path, $"np.savez('a.npz', X=np.zeros((2, 3)), {labels})");

        Assert.Equal(classes, (Given.Task with { Labels = use }).Load(NpzSource.Kind, ("path", _folder["a.npz"]), ("clients", 1), ("test_fraction", 0.0)).Train.Classes);
    }

    [NumPyFact]
    public void TrainingAndTestLabels_AreNumberedTogether()
    {
        NumPy.Run(_folder.Path, "np.savez('a.npz', X=np.zeros((2, 3)), y=np.array(['b', 'd']), test_X=np.zeros((2, 3)), test_y=np.array(['long', 'b']))");
        var data = Given.Task.Load(NpzSource.Kind, ("path", _folder["a.npz"]), ("clients", 1));

        Assert.Equal(["b", "d", "long"], data.ClassNames);
        Assert.Equal([0, 1], data.Train.Labels.ToArray());
        Assert.Equal([2, 0], data.Test!.Labels.ToArray());
        Assert.Equal((3, 3), (data.Train.Classes, data.Test.Classes));
    }

    [Fact]
    public void OwnSamples_AreNeverNumbered()
    {
        Assert.Equal(0, OwnSamples.Load(CsvSource.Kind, ("path", Write("-1 1"))).Classes);
        Assert.Equal(0, OwnSamples.Load(CsvSource.Kind, ("path", Write("2774641 1"))).Classes);
        Assert.Equal(3, OwnSamples.Load(CsvSource.Kind, ("path", Write("2 1"))).Classes);
        Refusal.Says("'a' is text; store class labels as integers >= 0 with the same numbering for all clients", () => OwnSamples.Load(CsvSource.Kind, ("path", Write("a b"))));
    }

    private FederatedData Load(string labels, LabelUse use = LabelUse.Classes, params (string Name, object? Value)[] options) =>
        (Given.Task with { Labels = use }).Load(CsvSource.Kind, [("path", Write(labels)), ("clients", 1), ("test_fraction", 0.0), .. options]);

    private string Write(string labels) =>
        _folder.Write("a.csv", "a,label\n" + string.Concat(labels.Split(' ').Select((label, i) => $"{i % 20},{label}\n")));
}
