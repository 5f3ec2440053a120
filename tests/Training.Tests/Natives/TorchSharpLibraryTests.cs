using System.Buffers.Binary;
using static TorchSharp.torch;

namespace Starling.Training.Tests.Natives;

public sealed class TorchSharpLibraryTests
{
    private const int FirstNeed = 100, SecondNeed = 300, SectionTable = 512, Length = 640;

    [Fact]
    public void TorchSharp_LoadsAndComputes()
    {
        using var x = tensor([1f, 2, 3]);
        using var squares = x * x;

        Assert.Equal([1f, 4, 9], squares.data<float>().ToArray());
    }

    [Fact]
    public void TryWeaken_SetsTheFlagAndNothingElse()
    {
        byte[] before = Library(FirstNeed), after = [.. before];

        Assert.True(TorchSharpLibrary.TryWeaken(after));
        Assert.Equal(2, after[FirstNeed + 4]);
        after[FirstNeed + 4] = 0;
        Assert.Equal(before, after);
    }

    [Theory]
    [MemberData(nameof(Damaged))]
    public void TryWeaken_RefusesAnyOtherFile_AndLeavesItAsItIs(string damage, byte[] file)
    {
        byte[] before = [.. file];

        Assert.False(TorchSharpLibrary.TryWeaken(file), damage);
        Assert.Equal(before, file);
    }

    public static TheoryData<string, byte[]> Damaged => new()
    {
        { "empty", [] },
        { "the need alone", Library(FirstNeed)[FirstNeed..(FirstNeed + 8)] },
        { "no need", Library() },
        { "two needs", Library(FirstNeed, SecondNeed) },
        { "a need with flags", With(Library(FirstNeed), FirstNeed + 4, 1) },
        { "the last byte missing", Library(FirstNeed)[..^1] },
        { "cut behind the need", Library(FirstNeed)[..(FirstNeed + 50)] },
        { "no ELF file", With(Library(FirstNeed), 1, (byte)'e') },
        { "for 32 bits", With(Library(FirstNeed), 4, 1) },
        { "sections beyond any file", With(Library(FirstNeed), 0x28 + 7, 0xff) },
    };

    [LinuxFact]
    public void TheLibraryOfThePackage_IsOneThatCanBeWeakened()
    {
        var file = File.ReadAllBytes(NativeFiles.Find("libLibTorchSharp.so")!);

        Assert.True(TorchSharpLibrary.TryWeaken(file));
        Assert.False(TorchSharpLibrary.TryWeaken(file.AsSpan(0, file.Length - 1)));
    }

    // A file of zeros with an ELF header, needs for GLIBCXX_3.4.32, and a table of two sections of 64 bytes at the end.
    private static byte[] Library(params int[] needs)
    {
        var file = new byte[Length];
        "\u007fELF\u0002"u8.CopyTo(file);
        BinaryPrimitives.WriteUInt64LittleEndian(file.AsSpan(0x28), SectionTable);
        BinaryPrimitives.WriteUInt16LittleEndian(file.AsSpan(0x3A), 64);
        BinaryPrimitives.WriteUInt16LittleEndian(file.AsSpan(0x3C), 2);
        foreach (var need in needs)
            BinaryPrimitives.WriteUInt32LittleEndian(file.AsSpan(need), 0x0297f842);
        return file;
    }

    private static byte[] With(byte[] file, int at, byte value)
    {
        file[at] = value;
        return file;
    }
}
