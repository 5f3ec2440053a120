namespace Starling.Client.Tests.Shipping;

/// <summary>The files in the directory studies are valid, and the documentation shows their recorded results. No dataset is needed.</summary>
[Slow]
public sealed class StudyFilesTests : IDisposable
{
    // Zeros with balanced labels, in the formats and sizes of the real datasets.
    private const string WriteStandIns =
        """
        import os, runpy, struct, sys
        os.makedirs('mnist')
        for part, count in [('train', 60000), ('t10k', 10000)]:
            open(f'mnist/{part}-images-idx3-ubyte', 'wb').write(struct.pack('>4i', 0x803, count, 28, 28) + bytes(784 * count))
            open(f'mnist/{part}-labels-idx1-ubyte', 'wb').write(struct.pack('>2i', 0x801, count) + bytes(range(10)) * (count // 10))
        batches = 'cifar10/cifar-10-batches-bin'
        os.makedirs(batches)
        for name in [f'data_batch_{number}' for number in range(1, 6)] + ['test_batch']:
            open(f'{batches}/{name}.bin', 'wb').write(b''.join(bytes([label]) * 3073 for label in range(10)) * 1000)
        sys.argv = ['half_by_label.py', batches]
        runpy.run_path('studies/papers/econtrol/half_by_label.py', run_name='__main__')
        runpy.run_path('studies/papers/fedau-sine/draw_inputs.py', run_name='__main__')
        sys.argv = ['half_by_label.py', '--mnist', 'mnist']
        runpy.run_path('studies/papers/econtrol/half_by_label.py', run_name='__main__')
        """;

    private static readonly Dictionary<string, string> _plugIns = new()
    {
        ["fedau/full"] = "fedau/full/network.py",
        ["fedau-cnn"] = "fedau/full/network.py",
        ["fedau-sine"] = "fedau/full/network.py",
        ["fedavg-cnn"] = "fedavg-cnn/network.py",
        ["econtrol-least-squares"] = "econtrol-least-squares/problem.py",
    };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [PyTorchFact(OnEveryPython = false)]
    public void EveryFile_IsValid_AndTheFullSettingsCanBePlanned()
    {
        var files = Directory.GetFiles(_folder.Copy(SourceTree.Path("studies"), "studies"), "*.yaml", SearchOption.AllDirectories);
        files = Array.FindAll(files, file => Path.GetFileName(file) != "claims.yaml");
        NumPy.Run(_folder.Path, WriteStandIns);
        string[] withoutPlugIn = [.. files.Where(file => FindPlugIn(file) is null)];
        string[] fullSettings = [.. withoutPlugIn.Where(file => file.Contains("/full/", StringComparison.Ordinal))];

        Assert.All(withoutPlugIn, file => ExperimentFile.Load(file));
        Assert.Equal(4, fullSettings.Length);
        Assert.All(fullSettings, file => AssertPlanned(file));
        Assert.All(files.Except(withoutPlugIn), file => AssertPlanned($"studies/papers/{FindPlugIn(file)}", file));
        AssertPlanned("studies/papers/fedavg/fedavg-shards.yaml");
    }

    // python/tests/test_reproductions.py checks the tables of verdicts.
    [Fact]
    public void TheReproductionsPage_HasEveryRecordedFigure()
    {
        var page = SourceTree.Read("studies/papers/RESULTS.md");
        var figures = Directory.GetFiles(SourceTree.Path("studies/papers"), "figure.svg", SearchOption.AllDirectories);

        Assert.NotEmpty(figures);
        Assert.All(figures, figure =>
            Assert.Contains($"]({Path.GetRelativePath(SourceTree.Path("studies/papers"), figure)})", page, StringComparison.Ordinal));
    }

    private string? FindPlugIn(string file) =>
        _plugIns.GetValueOrDefault(Path.GetRelativePath(_folder["studies/papers"], Path.GetDirectoryName(file)!));

    private void AssertPlanned(params string[] files)
    {
        var (code, output, errors) = ShippedTool.Published.Run(_folder.Path, ["plan", .. files]);

        Assert.True(code == ExitCode.Done, errors);
        Assert.Contains("for testing", output, StringComparison.Ordinal);
    }
}
