using System.IO.Compression;

namespace Starling.Training.Tests.Files;

/// <summary>What an NPZ file may hold, and what is said of files that are none.</summary>
public sealed class NpzContentTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [NumPyTheory]
    [InlineData("np.array([[1, 2], [3, 1e39]])", "element [1, 1] is 1E+39, which float32 cannot hold (at most 3.4e38)")]
    [InlineData("np.array([1, np.nan, 2], 'f4')", "element [1] is NaN")]
    [InlineData("np.array([[1, 2], [-np.inf, np.nan]], 'f2')", "element [1, 0] is -Infinity, and 1 more elements are invalid")]
    [InlineData("np.full(70000, 1e300)", "element [0] is 1E+300, which float32 cannot hold (at most 3.4e38), and 69999 more")]
    public void WhatFloat32CannotHold_IsNamedByIndex(string array, string expected)
    {
        using var reader = Save($"x={array}");

        Refusal.Says(expected, () => reader.ReadAsSingle("x"));
        Refusal.Says("replace values that are not finite", () => reader.ReadAsSingle("x"));
    }

    [NumPyFact]
    public void NaN_IsNoNumberInDoublesAndNoWholeNumber()
    {
        using var reader = Save("x=np.array([0.5, np.nan])");

        Refusal.Says("element [1] is NaN", () => reader.ReadAsDouble("x"));
        Refusal.Says("element [0] is 0.5, and 1 more elements are invalid; integers are required", () => reader.ReadAsInt64("x"));
    }

    [NumPyFact]
    public void Texts_AreReadAsTexts()
    {
        using var reader = Save("x=np.array(['a', '', 'Zürich', '\\U0001F426']), y=np.zeros(1)");

        Assert.Equal(["a", "", "Zürich", "\U0001F426"], reader.ReadTexts("x"));
        Refusal.Says("elements are float64, not text", () => reader.ReadTexts("y"));
    }

    [NumPyFact]
    public void ArraysThatNobodyReads_AreNamed()
    {
        Save("params=np.zeros(3), weights=np.zeros(3), b=np.zeros(1)").Dispose();

        Refusal.Says(
            "unexpected arrays weights, b; put the parameters in params",
            () => NpzReader.OpenOnly(_folder["a.npz"], FileFormat.Parameters));
    }

    [NumPyTheory]
    [InlineData("np.save(open('a.npz', 'wb'), np.zeros((9, 2), 'f4'))", "a single NPY array")]
    [InlineData("open('a.npz', 'w').write('a,b,label\\n1,2,0\\n')", "a text file")]
    [InlineData("import pickle; pickle.dump({'X': 1}, open('a.npz', 'wb'))", "a Python pickle")]
    [InlineData("import gzip; gzip.open('a.npz', 'wb').write(b'x')", "a gzip file")]
    public void OtherFiles_AreSaidToBeWhatTheyAre(string script, string expected)
    {
        NumPy.Run(_folder.Path, script);

        Refusal.Says(
            $"{_folder["a.npz"]}: this is not an NPZ archive but {expected}; save with numpy.savez(path, X=..., y=...)",
            () => NpzReader.Open(_folder["a.npz"], FileFormat.Npz));
    }

    [Fact]
    public void SafeTensorsAndPlainZips_AreSaidToBeWhatTheyAre()
    {
        SafeTensorsWriter.Write(_folder["model.safetensors"], [new("w", [2], new float[] { 1, 2 })]);
        using (var zip = ZipFile.Open(_folder["a.zip"], ZipArchiveMode.Create))
            zip.CreateEntry("data.csv");

        Refusal.Says(
            "not an NPZ archive but a safetensors file; save with numpy.savez(path, params=...)",
            () => NpzReader.Open(_folder["model.safetensors"], FileFormat.Parameters));
        Refusal.Says("expected an NPZ archive, but found a zip archive without arrays", () => NpzReader.Open(_folder["a.zip"]));
    }

    private NpzReader Save(string arrays)
    {
        NumPy.Run(_folder.Path, $"np.savez('a.npz', {arrays})");
        return NpzReader.Open(_folder["a.npz"]);
    }
}
