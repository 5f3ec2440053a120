namespace Starling.Training.Tests.Data.Sources;

public sealed class TorchvisionLayoutTests : IDisposable
{
    private const string Idx = "train-images-idx3-ubyte train-labels-idx1-ubyte t10k-images-idx3-ubyte t10k-labels-idx1-ubyte";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("mnist", "MNIST/raw", Idx)]
    [InlineData("fashion-mnist", "FashionMNIST/raw", Idx)]
    [InlineData("cifar10", "", "cifar-10-python.tar.gz")]
    [InlineData("cifar10", "cifar10", "cifar-10-python.tar.gz")]
    [InlineData("cifar100", "", "cifar-100-python/train cifar-100-python/test")]
    [InlineData("svhn", "", "train_32x32.mat test_32x32.mat")]
    public void Dataset_IsFound_AndNotTakenForAnother(string name, string folder, string files)
    {
        foreach (var path in files.Split(' ').Select(file => Path.Combine(_folder[folder], file)))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, "");
        }

        var store = new DataStore(new(_folder.Path, []));

        Assert.Equal(name, Assert.Single(DataCatalogue.All, entry => store.Locate(entry) is not null).Name);
        Assert.Equal(_folder[folder], Path.GetFullPath(store.Fetch(DataCatalogue.Find(name))));
    }

    // Python 2 wrote the published files, with strings in place of bytes.
    [NumPyTheory]
    [InlineData("C")]
    [InlineData("F")]
    public void PythonBatchOfCifar_HasItsPixelsAndFineLabels(string order)
    {
        NumPy.Run(_folder.Path, $$"""
            import pathlib, pickle
            data = (np.arange(6144) % 251).reshape(2, 3072).astype('u1', order='{{order}}')
            content = pickle.dumps({'data': data, 'coarse_labels': [1, 2], b'fine_labels': [99, 7]}, 3)
            pathlib.Path('batch').write_bytes(content.replace(b'B\0\x18\0\0', b'T\0\x18\0\0'))
            """);
        var pixels = new byte[2 * CifarFile.Pixels];
        var labels = new int[2];
        using var file = File.OpenRead(_folder["batch"]);

        CifarFile.ReadPickle("batch", file, classes: 100, pixels, labels);

        Assert.Equal(Enumerable.Range(0, pixels.Length).Select(i => (byte)(i % 251)), pixels);
        Assert.Equal([99, 7], labels);
    }
}
