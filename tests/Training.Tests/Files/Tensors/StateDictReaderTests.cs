using System.IO.Compression;

namespace Starling.Training.Tests.Files.Tensors;

/// <summary>State dicts that PyTorch saves.</summary>
public sealed class StateDictReaderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [PyTorchFact]
    public void Tensors_ComeBackByNameShapeAndValue()
    {
        var read = Save("""
            x = torch.arange(12).float()
            net = nn.Sequential(nn.Linear(2, 1), nn.Linear(1, 1))
            torch.save({"a": x.view(3, 4), "part": x[4:10].view(2, 3), "half": x[:3].half() / 4, "wide": x[:2].double() + 0.1,
                        "brain": x[:2].bfloat16(), "one": torch.tensor(5.0), "parameter": nn.Parameter(x[:1])}, "a.pt")
            """);

        Assert.Equal(["a", "part", "half", "wide", "brain", "one", "parameter"], read.Select(tensor => tensor.Name));
        Assert.Equal([[3, 4], [2, 3], [3], [2], [2], [], [1]], read.Select(tensor => tensor.Shape));
        Assert.Equal([4, 5, 6, 7, 8, 9], read[1].Data.ToArray());
        Assert.Equal([0, 0.25f, 0.5f, 0.1f, 1.1f, 0, 1, 5, 0], read.Skip(2).SelectMany(tensor => tensor.Data.ToArray()));
    }

    [Fact]
    public void ACheckpointOfPyTorchBefore16_IsRejectedWithItsRemedy()
    {
        var path = _folder.Write("a.pt", [.. Convert.FromHexString("80028a0a6cfc9c46f9206aa850192e80024de9032e"), .. new byte[64]]);

        Refusal.Says("load it with torch.load, and save it again with torch.save", () => StateDictReader.IsOne(path));
    }

    [PyTorchFact]
    public void TensorsInAnotherOrder_AreReadRowByRow()
    {
        var read = Save("""
            x = torch.arange(24).float().view(2, 3, 2, 2)
            torch.save({"last": x.contiguous(memory_format=torch.channels_last), "turned": x[0, :, 0, :].t(), "part": x[:, 1:, 1, 1:]}, "a.pt")
            """);

        Assert.Equal(Enumerable.Range(0, 24).Select(i => (float)i), read[0].Data.ToArray());
        Assert.Equal([0, 4, 8, 1, 5, 9], read[1].Data.ToArray());
        Assert.Equal([7, 11, 19, 23], read[2].Data.ToArray());
    }

    [PyTorchFact]
    public void ACheckpointOfATraining_HasOneStateDict()
    {
        var read = Save("""
            net = nn.Linear(2, 1)
            adam = torch.optim.Adam(net.parameters())
            net(torch.ones(1, 2)).sum().backward()
            adam.step()
            torch.save({"epoch": 3, "model_state_dict": net.state_dict(), "optimizer_state_dict": adam.state_dict(), "loss": 0.5}, "a.pt")
            """);

        Assert.Equal(["weight", "bias"], read.Select(tensor => tensor.Name));
    }

    // As after torch.serialization.set_crc32_options(False), which came with PyTorch 2.6.
    [PyTorchFact]
    public void MissingChecksums_AreNoDamage()
    {
        var read = Save("""
            import struct
            torch.save({"w": torch.arange(3.0)}, "whole.pt")
            content = bytearray(open("whole.pt", "rb").read())
            for mark, at in ((b"PK\x01\x02", 16), (b"PK\x07\x08", 4), (b"PK\x03\x04", 14)):
                start = content.find(mark)
                while start >= 0:
                    content[start + at:start + at + 4] = bytes(4)
                    start = content.find(mark, start + 4)
            open("a.pt", "wb").write(content)
            """);

        Assert.Equal([0, 1, 2], Assert.Single(read).Data.ToArray());
    }

    [Fact]
    public void AStoredEntryWithoutChecksum_IsRead()
    {
        var path = WriteWithoutChecksum(ZipCompressionMethod.Stored);

        Assert.Equal([7, 1], Assert.Single(StateDictReader.Read(path)).Data.ToArray());
    }

    // No deflate stream starts with the byte 7.
    [Fact]
    public void ADamagedEntryWithoutChecksum_IsRejected()
    {
        var path = WriteWithoutChecksum(ZipCompressionMethod.Deflate);

        Refusal.Says("the file is damaged", () => StateDictReader.Read(path));
    }

    [PyTorchTheory]
    [InlineData("torch.save(nn.Linear(2, 1), 'a.pt')", "torch.nn.modules.linear.Linear", "torch.save(model.state_dict(), path)")]
    [InlineData("torch.save({'epoch': 3}, 'a.pt')", "'epoch' is not a tensor")]
    [InlineData("torch.save([torch.ones(2)], 'a.pt')", "does not contain a dictionary")]
    [InlineData("torch.save({'w': torch.ones(1).expand(3)}, 'a.pt')", "call contiguous()")]
    [InlineData("torch.save({'model': {'w': torch.ones(1)}, 'ema': {'w': torch.ones(1)}}, 'a.pt')", "several state dicts: 'model', 'ema'", "torch.load(path)['model']")]
    [InlineData("torch.save({'w': torch.tensor([1, float('nan')])}, 'a.pt')", "'w' contains a value that is infinite or NaN")]
    [InlineData("torch.jit.script(nn.Linear(2, 1)).save('a.pt')", "__torch__")]
    [InlineData(
        "class Run:\n    def __reduce__(self): return print, ('run', )\ntorch.save({'w': Run()}, 'a.pt')", "print", "only tensors are supported")]
    public void WhatIsNoTensor_IsRefused(string script, params string[] words)
    {
        var refusal = Assert.Throws<InputException>(() => Save(script));

        Assert.All(words.Append(_folder["a.pt"]), word => Assert.Contains(word, refusal.Message, StringComparison.Ordinal));
    }

    [PyTorchFact]
    public void DamagedNumbers_AreRefused()
    {
        Save("torch.save({'w': torch.arange(1000.0)}, 'a.pt')");
        var bytes = File.ReadAllBytes(_folder["a.pt"]);
        bytes[bytes.AsSpan().IndexOf(BitConverter.GetBytes(500f))] ^= 1;
        _folder.Write("a.pt", bytes);

        Refusal.Says("the file is damaged (The CRC", () => StateDictReader.Read(_folder["a.pt"]));
    }

    // Stores a tensor with the bytes 7 and 1, and then changes the method and the checksum in the archive's directory.
    private string WriteWithoutChecksum(ZipCompressionMethod declared)
    {
        const int MethodOffset = 10, ChecksumOffset = 16;
        var pickle = "}Vw\nctorch._utils\n_rebuild_tensor_v2\n((Vstorage\nctorch\nByteStorage\nV0\nVcpu\nI2\ntQI0\n(I2\nt(I1\nttRs."u8;
        using var file = new MemoryStream();
        using (var archive = new ZipArchive(file, ZipArchiveMode.Create))
        {
            using (var entry = archive.CreateEntry("a/data.pkl", CompressionLevel.NoCompression).Open())
                entry.Write(pickle);
            using (var entry = archive.CreateEntry("a/data/0", CompressionLevel.NoCompression).Open())
                entry.Write([7, 1]);
        }

        var bytes = file.ToArray();
        var header = bytes.AsSpan().LastIndexOf("PK\x01\x02"u8);
        bytes[header + MethodOffset] = (byte)declared;
        bytes.AsSpan(header + ChecksumOffset, sizeof(uint)).Clear();
        return _folder.Write("a.pt", bytes);
    }

    private IReadOnlyList<SafeTensor> Save(string script)
    {
        PyTorch.Run(_folder.Path, script);
        Assert.True(StateDictReader.IsOne(_folder["a.pt"]));
        return StateDictReader.Read(_folder["a.pt"]);
    }
}
