namespace Starling.Training.Tests.Data.Sources;

/// <summary>Folders with a file for each client.</summary>
public sealed class ClientFilesTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public ClientFilesTests() => Directory.CreateDirectory(_folder["clients"]);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Tables_AreClientsInTheOrderOfTheirNames()
    {
        _folder.Write("clients/b.csv", "a,label\n1,dog\n2,cat\n");
        _folder.Write("clients/a.csv", "a,label\n3,cat\n");
        var data = Load(CsvSource.Kind);

        Assert.Equal([[0], [1, 2]], Enumerable.Range(0, 2).Select(client => data.Partition.Samples(client).ToArray()));
        Assert.Equal([3, 1, 2], Features(data.Train));
        Assert.Equal([0, 1, 0], data.Train.Labels.ToArray());
        Assert.Contains("clients, files: 2 clients; a.csv is client 0, b.csv is client 1", data.Notes[^1]);
        Refusal.Says("contains 2 clients, not 3; use 2", () => Load(CsvSource.Kind, ("clients", 3)));

        var packed = _folder["clients.zip"];
        System.IO.Compression.ZipFile.CreateFromDirectory(_folder["clients"], packed);
        Assert.Equal(data.Sha256, Load(CsvSource.Kind, ("path", packed)).Sha256);
    }

    [Fact]
    public void SvmlightFiles_HaveTheSameFeatures()
    {
        _folder.Write("clients/1.svm", "-1 1:1\n");
        _folder.Write("clients/2.svm", "+1 3:1\n");
        var data = Load(LibsvmSource.Kind, ("test_path", _folder.Write("test.svm", "-1 2:1\n")));

        Assert.Equal([1, 0, 0, 0, 0, 1], Features(data.Train));
        Assert.Equal([0, 1], data.Train.Labels.ToArray());
        Assert.Equal((2, null), (data.Partition.Clients, data.ClientTests));
    }

    [NumPyFact]
    public void Arrays_MayHaveTestSamplesOfTheirClient()
    {
        NumPy.Run(
            _folder.Path,
            "np.savez('clients/a.npz', X=np.zeros((2, 3)), y=np.array([0, 1]))\n"
            + "np.savez('clients/b.npz', X=np.ones((1, 3)), y=np.array([1]), test_X=np.ones((2, 3)), test_y=np.array([1, 0]))");
        var data = Load(NpzSource.Kind);

        Assert.Equal((3, 2), (data.Train.Count, data.Test!.Count));
        Assert.Equal([[], [0, 1]], Enumerable.Range(0, 2).Select(client => data.ClientTests!.Partition.Samples(client).ToArray()));
    }

    [Fact]
    public void FilesThatDiffer_AreNamed()
    {
        Refusal.Says("clients: the directory has no training files; it must contain one file per client", () => Load(CsvSource.Kind));
        _folder.Write("clients/a.csv", "a,b,label\n1,2,0\n");
        _folder.Write("clients/b.csv", "c,a,label\n1,2,0\n");
        Refusal.Says("clients/b.csv: the columns differ from those of", () => Load(CsvSource.Kind));
        _folder.Write("clients/b.csv", "a,b,label\n1,2,cat\n");
        Refusal.Says("clients/b.csv, column 'label': samples have 2 features and labels are text, but in", () => Load(CsvSource.Kind));
        _folder.Write("clients/b.csv", "a,b,label\n1,x,0\n");
        Refusal.Says("clients/b.csv, line 2, column 'b': 'x'", () => Load(CsvSource.Kind));
    }

    private static float[] Features(Dataset data)
    {
        var features = new float[data.Count * data.Features];
        data.Gather([.. Enumerable.Range(0, data.Count)], features);
        return features;
    }

    private FederatedData Load(Kind<SourceData, DataTask> source, params (string Name, object? Value)[] options) =>
        Given.Task.Load(source, [.. options.Any(option => option.Name == "path") ? [] : new (string, object?)[] { ("path", _folder["clients"]) }, ("test_fraction", 0.0), .. options]);
}
