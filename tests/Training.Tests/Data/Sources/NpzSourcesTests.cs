namespace Starling.Training.Tests.Data.Sources;

public sealed class NpzSourcesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [NumPyFact]
    public void Npz_WithTestArrays_KeepsThem()
    {
        var data = Load(NpzSource.Kind, "X=np.arange(12.).reshape(3, 2, 2), y=np.array([0, 2, 1]), test_X=np.ones((1, 2, 2), 'u1'), test_y=np.array([3], 'i4')");

        Assert.Equal((3, 1), (data.Train.Count, data.Test!.Count));
        Assert.Equal((4, 4, new ImageShape(1, 2, 2)), (data.Train.Features, data.Train.Classes, data.Train.Image));
        Assert.Equal([0, 2, 1], data.Train.Labels.ToArray());
    }

    [NumPyFact]
    public void Npz_WithRealLabels_HasTargets()
    {
        var data = Load(NpzSource.Kind, "X=np.zeros((10, 2)), y=np.linspace(0, 1, 10)", LabelUse.Targets);

        Assert.Equal((8, 2, 0), (data.Train.Count, data.Test!.Count, data.Train.Classes));
        Assert.True(data.Train.Labels.IsEmpty);
        Assert.Equal(8, data.Train.Targets.Length);
    }

    [NumPyFact]
    public void WrongNpz_IsRefused() => AssertRefused(NpzSource.Kind, [
        ("X=np.zeros((3, 2))", "no array 'y'"),
        ("X=np.zeros(3), y=np.zeros(3)", "the shape is (3,), but it must be (samples, features)"),
        ("X=np.zeros((0, 2)), y=np.zeros(0)", "but it must be (samples, features)"),
        ("X=np.zeros((3, 2)), y=np.zeros(4)", "the shape is (4,), but it must be (3,)"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 2]), X_test=np.zeros((1, 2)), y_test=np.array([0])", "unexpected arrays X_test, y_test; put training data in X and y, and test data in test_X and test_y"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 2]), weights=np.ones(3)", "unexpected array weights"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 10**12])", "sample 2 has label 1000000000000"),
        ("X=np.array([[1, 2], [np.nan, 2]]), y=np.array([0, 1])", "array 'X': element [1, 0] is NaN"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 1]), test_X=np.zeros((1, 3)), test_y=np.array([0])", "the shapes must match"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 1]), test_X=np.zeros((1, 2)), test_y=np.array([0.5])", "save both as int64"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 1]), test_X=np.zeros((1, 2))", "no array 'test_y'"),
        ("X=np.zeros((3, 2)), y=np.array([0, 1, 1]), test_X=np.array([[0, 1e39]]), test_y=np.array([0])", "array 'test_X': element [0, 1] is 1E+39, which float32 cannot hold"),
        ("X=np.zeros((3, 2)), y=np.array([0, np.inf, 1])", "array 'y': element [1] is Infinity"),
        ("X=np.zeros((3, 2)), y=np.array(['a', '', 'b'])", "array 'y': element [1] is empty"),
    ]);

    [NumPyFact]
    public void FederatedNpz_KeepsEachClientsArrays()
    {
        var data = Load(FederatedNpzSource.Kind, """
            client0_X=np.array([[1, 2], [3, 4]], 'f4'), client0_y=np.array([0, 4]), client1_X=np.array([[5, 6]], 'f4'), client1_y=np.array([1]),
            test_X=np.zeros((2, 2)), test_y=np.array([0, 3])
            """);
        var row = new float[2];
        data.Train.Gather(data.Partition.Samples(1).Span, row);

        Assert.Equal([5f, 6], row);
        Assert.Equal([0, 1], data.Partition.Samples(0).ToArray());
        Assert.Equal((2, 5, 2), (data.Partition.Clients, data.Train.Classes, data.Test!.Count));
        Assert.Equal([1, 0, 0, 0, 1], data.ClassCounts(0));
    }

    [NumPyFact]
    public void FederatedNpz_WithTargets_HasNoClassesAndNoSplit()
    {
        var data = Load(FederatedNpzSource.Kind, "client0_X=np.zeros((5, 2), 'f4'), client0_y=np.arange(5, dtype='f4')", LabelUse.Targets);

        Assert.Equal((5, 0), (data.Train.Count, data.Train.Classes));
        Assert.Null(data.Test);
        Assert.Equal([0f, 1, 2, 3, 4], data.Train.Targets.ToArray());
    }

    [NumPyFact]
    public void WrongFederatedNpz_IsRefused() => AssertRefused(FederatedNpzSource.Kind, [
        ("X=np.zeros(3)", "no array 'client0_X'"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.zeros(1), client2_X=np.zeros((1, 2)), client2_y=np.zeros(1)", "no array 'client1_X'"),
        ("client0_X=np.zeros((0, 2)), client0_y=np.zeros(0)", "both > 0"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.zeros(1), client1_X=np.zeros((1, 3)), client1_y=np.zeros(1)", "array 'client1_X': samples have shape (3), but those of 'client0_X' have shape (2)"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.zeros(1), client1_X=np.zeros((1, 2)), client1_y=np.array([-1])", "array 'client1_y': sample 0 has label -1; class labels must be integers >= 0"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.array(['a'])", "array 'client0_y': sample 0 has label a; class labels must be integers >= 0"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.zeros(1), client0_test_x=np.zeros((1, 2))", "unexpected array client0_test_x"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.zeros(1), client0_test_X=np.zeros((1, 2)), client0_test_y=np.zeros(1), test_X=np.zeros((1, 2)), test_y=np.zeros(1)", "the file contains both 'test_X' and 'client0_test_X'"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.zeros(1), client0_test_X=np.zeros((1, 3)), client0_test_y=np.zeros(1)", "array 'client0_test_X': samples have shape (3)"),
        ("client0_X=np.zeros((1, 2)), client0_y=np.array([1]), test_X=np.zeros((1, 2)), test_y=np.array([2])", "no client has label 2"),
    ]);

    [NumPyFact]
    public void FederatedNpz_TakesImagesAndTheClientsOwnTestSamples()
    {
        var data = Load(FederatedNpzSource.Kind, """
            client0_X=np.arange(18.).reshape(2, 1, 3, 3), client0_y=np.array([0., 1.]), client0_test_X=np.ones((1, 1, 3, 3)), client0_test_y=np.array([1]),
            client1_X=np.zeros((1, 1, 3, 3)), client1_y=np.array([2.]), client2_X=np.zeros((1, 1, 3, 3)), client2_y=np.array([1]),
            client2_test_X=np.zeros((2, 1, 3, 3)), client2_test_y=np.array([2, 0])
            """);

        Assert.Equal((3, 3, new ImageShape(1, 3, 3)), (data.Partition.Clients, data.Train.Classes, data.Train.Image));
        Assert.Equal([1, 2, 0], data.Test!.Labels.ToArray());
        Assert.Equal(data.Train.Image, data.Test.Image);
    }

    [NumPyFact]
    public void FederatedNpz_WithATestLabelOfNoClient_NeedsTheNumberOfClasses()
    {
        const string arrays = "client0_X=np.zeros((1, 2)), client0_y=np.array([1]), test_X=np.zeros((1, 2)), test_y=np.array([4])";

        Assert.Equal(6, Load(FederatedNpzSource.Kind, arrays, LabelUse.Classes, ("classes", 6)).Train.Classes);
    }

    [NumPyFact]
    public void Npz_MayHoldItsOwnPartition()
    {
        NumPy.Run(_folder.Path, "np.savez('a.npz', X=np.zeros((3, 2)), y=np.array([0, 1, 1]), client=np.array([1, 0, 1]))");
        var data = Given.Task.Dealt(FilePartition.Kind, ("path", _folder["a.npz"])).Load(NpzSource.Kind, ("path", _folder["a.npz"]), ("test_fraction", 0.0));

        Assert.Equal([0, 2], data.Partition.Samples(1).ToArray());
    }

    private void AssertRefused(Kind<SourceData, DataTask> source, (string Arrays, string Expected)[] cases)
    {
        NumPy.Run(_folder.Path, string.Concat(cases.Select((item, i) => $"np.savez('{i}.npz', {item.Arrays})\n")));
        for (var i = 0; i < cases.Length; i++)
            Refusal.Says(cases[i].Expected, () => Given.Task.Load(source, [("path", _folder[$"{i}.npz"]), .. OneClient(source)]));
    }

    private FederatedData Load(
        Kind<SourceData, DataTask> source, string arrays, LabelUse labels = LabelUse.Classes, params (string Name, object? Value)[] options)
    {
        NumPy.Run(_folder.Path, $"np.savez('a.npz', {arrays.ReplaceLineEndings(" ")})");
        return (Given.Task with { Labels = labels }).Load(source, [("path", _folder["a.npz"]), .. OneClient(source), .. options]);
    }

    private static (string Name, object? Value)[] OneClient(Kind source) => source == NpzSource.Kind ? [("clients", 1)] : [];
}
