using Kind = Starling.Protos.V1.Order.Types.Kind;

namespace Starling.Client.Tests.Joining;

public sealed class StateFolderTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AStep_IsFoundUnderItsRoundPhaseAndKind_AlsoByTheNextProcess()
    {
        using (var states = new StateFolder(_folder.Path, "e", 3))
            states.Keep(2, 1, Kind.Local, Step(5));
        using var again = new StateFolder(_folder.Path, "e", 3);

        Assert.Equal(5, again.Find(2, 1, Kind.Local)!.Steps);
        Assert.Null(again.Find(2, 0, Kind.Local));
        Assert.Null(again.Find(1, 1, Kind.Local));
        Assert.Null(again.Find(2, 1, Kind.Mix));
    }

    [Fact]
    public void ADamagedStep_IsNotFound()
    {
        using var states = new StateFolder(_folder.Path, "e", 0);
        states.Keep(1, 0, Kind.Local, Step(1));
        var file = Assert.Single(Directory.GetFiles(_folder.Path, "*.step", SearchOption.AllDirectories));

        File.WriteAllBytes(file, File.ReadAllBytes(file)[..^1]);

        Assert.Null(states.Find(1, 0, Kind.Local));
    }

    [Fact]
    public void AStepOfANewerVersion_IsNotTakenForNone()
    {
        using var states = new StateFolder(_folder.Path, "e", 0);
        states.Keep(1, 0, Kind.Local, Step(1));
        var file = Assert.Single(Directory.GetFiles(_folder.Path, "*.step", SearchOption.AllDirectories));
        byte[] newer = [.. "starling-step-2\n"u8, .. File.ReadAllBytes(file)[16..]];
        File.WriteAllBytes(file, newer);

        var refused = Assert.Throws<StarlingException>(() => states.Find(1, 0, Kind.Local));
        Assert.StartsWith($"{file}: this client state was written by a newer version of Starling", refused.Message);
        Assert.Equal(newer, File.ReadAllBytes(file));
    }

    [Fact]
    public void Prune_KeepsTheCommittedStateAndTheRoundThatBegins()
    {
        using var states = new StateFolder(_folder.Path, "e", 0);
        for (var round = 1u; round <= 5; round++)
            states.Keep(round, 0, Kind.Local, Step((int)round));

        states.Prune(2, 5);

        Assert.Equal([2, 5], Enumerable.Range(1, 5).Where(round => states.Find((uint)round, 0, Kind.Local) is not null));
    }

    [Fact]
    public void ASecondProcessOfTheSameClient_IsRefused_WhileAnotherClientIsNot()
    {
        using var states = new StateFolder(_folder.Path, "e", 0);
        using var other = new StateFolder(_folder.Path, "e", 1);

        Assert.Contains("another process is running as client 0 of e", Assert.Throws<StarlingException>(() => new StateFolder(_folder.Path, "e", 0)).Message);
    }

    [Theory]
    [InlineData("../e")]
    [InlineData("a..b")]
    [InlineData("/e")]
    [InlineData("")]
    [InlineData("E")]
    public void AnExperimentWhoseNameLeadsElsewhere_IsRefused(string id)
    {
        Assert.Throws<StarlingException>(() => new StateFolder(_folder.Path, id, 0));
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    private static KeptStep Step(int steps) => new(new byte[32], [], [], [], steps);
}
