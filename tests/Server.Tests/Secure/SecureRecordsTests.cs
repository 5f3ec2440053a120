using System.Text;
using Starling.Server.Secure;
using Xunit;

namespace Starling.Server.Tests.Secure;

public sealed class SecureRecordsTests : IDisposable
{
    // As version 1 stands in stores; never changed.
    private const string Seat = """{"Client":4,"Samples":9,"Least":3,"IsForeign":false,"Keys":"AQI=","BytesUp":130,"BytesDown":40,"Silence":null}""";
    private const string Roster = $$"""{"Attempt":7,"Model":"BQ==","Ring":[{{Seat}}],"Shares":{"4":"Aw=="},"Dropped":[{"Client":2,"Reason":"late"}]}""";
    private const string List = $$"""{"Ring":[{{Seat}}]} sum""";

    private static readonly RecordKey _roster = new("e", Table.SecureSum, 0, 3), _list = _roster with { Owner = 1 };
    private readonly TempFolder _folder = new();
    private readonly FileRecordStore _rows;
    private readonly SecureRecords _sums;

    public SecureRecordsTests()
    {
        _rows = new(_folder.Path);
        _sums = new(_rows, "e");
        _rows.Add(_roster, Encoding.UTF8.GetBytes(Roster));
        _rows.Add(_list, Encoding.UTF8.GetBytes(List));
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void StoredRows_AreReadWhole_AndNeverReplaced()
    {
        var roster = _sums.Roster(3, [5])!;

        Assert.Equal((7, 130, "late"), (roster.Attempt, roster.List!.Ring[0].BytesUp, roster.Dropped[0].Reason));
        Assert.Equal([[1, 2], [3], [.. " sum"u8]], new[] { roster.Ring[0].Keys, roster.Shares[4], roster.List.Sum });
        Assert.Throws<OperationCanceledException>(() => _sums.Add(3, roster));
        Assert.Throws<OperationCanceledException>(() => _sums.Add(3, roster.List));
    }

    [Fact]
    public void DamagedList_TakesItsRosterAlong_SoThatNoSecondOneIsSent()
    {
        File.AppendAllText(_folder["e/securesum/1/000000003.row"], "x");

        Assert.Null(_sums.Roster(3, [5]));
        Assert.Null(_rows.Read(_roster));
    }

    [Theory]
    [InlineData(3, 6)]
    [InlineData(4, 5)]
    public void RowsOfAnotherBroadcastOrAnEarlierRound_AreDeleted(int round, byte model)
    {
        Assert.Null(_sums.Roster(round, [model]));
        Assert.Equal([null, null], new[] { _rows.Read(_roster), _rows.Read(_list) });
    }

    [Fact]
    public void RowOfANewerVersion_Stays()
    {
        _rows.Write(_list, """{"Version":2}"""u8);

        Assert.Throws<NewerVersionException>(() => _sums.Roster(3, [5]));
        Assert.NotNull(_rows.Read(_roster));
    }
}
