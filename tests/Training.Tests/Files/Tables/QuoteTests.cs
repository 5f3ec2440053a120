using System.Globalization;

namespace Starling.Training.Tests.Files.Tables;

public sealed class QuoteTests
{
    [Theory]
    [InlineData("a,5\" disk,1\nb,x,2\nc,5'9\",3\n", "5\" disk|x|5'9\"")]
    [InlineData("a, \"x, \"\"y\"\"\" ,1\r\nb,\"p\nq\",2\r\n", "x, \"y\"|p\nq")]
    public void OnlyAQuoteAtTheStartOfACell_Quotes(string text, string expected) =>
        Assert.Equal(expected, string.Join('|', Read(text, ',').Select(cells => cells[1])));

    [Theory]
    [InlineData("a,b\nc,\"open\nd,e\n", "line 2: cell 2")]
    [InlineData("a,b\n\"open,c\nd,\"e\"\n", "line 2: cell 1")]
    [InlineData("\"p\nq\",\"big\" disk\n", "line 2: cell 2")]
    [InlineData("5\" disk,\"open\nd,e\n", "line 1: cell 2")]
    public void AQuotedCellThatDoesNotEndWithItsQuote_IsRejectedWithItsLine(string text, string place) =>
        Refusal.Says($"a.csv, {place} starts with a quote", () => Read(text, ','));

    [Integration]
    [Fact]
    public void AnOpenQuoteBeforeALargeRest_IsRejectedWithItsLine() =>
        Refusal.Says("a.csv, line 2: the row exceeds 64 MiB", () => Read("a,b\nc,\"open\n" + new string('x', 140 << 20), ','));

    // A writer quotes a cell where it must, and otherwise by chance. Some tables get one cell whose quote is left open.
    [Fact]
    public void RandomTables_AreReadWhole_OrRejectedWithTheLine()
    {
        var random = new Random(156);
        string[] pieces = ["a", "1", " b", "\"", "\"\"", ",", ";", "\t", "|", "\n", "\r\n", "é"];
        for (var trial = 0; trial < 2000; trial++)
        {
            var separator = CsvText.Separators[random.Next(4)];
            var table = Enumerable.Range(0, random.Next(1, 7)).Select(row => new[] { $"r{row}", DrawCell(), DrawCell() }).ToArray();
            var lines = Array.ConvertAll(table, cells => string.Join(separator, cells.Select(cell => Write(cell, separator))));
            var lineEnd = random.Next(2) == 0 ? "\n" : "\r\n";
            Assert.Equal(table, Read(string.Join(lineEnd, lines), separator));

            var broken = random.Next(lines.Length);
            var line = 1 + lines[..broken].Sum(text => 1 + text.Count(letter => letter == '\n'));
            lines[broken] = $"r{separator}x{separator}\"open";
            try
            {
                // A later quote at the end of a cell closes it, as in any reader of CSV.
                var read = Read(string.Join(lineEnd, lines), separator);
                Assert.Contains(lines[(broken + 1)..], text => text.Contains('"'));
                Assert.StartsWith("open", read[broken][2], StringComparison.Ordinal);
            }
            catch (InputException e)
            {
                Assert.InRange(int.Parse(e.Message.Split(' ', ':')[2], CultureInfo.InvariantCulture), line, int.MaxValue);
                Assert.True(lines[(broken + 1)..].Any(text => text.Contains('"')) || e.Message.Contains($"line {line}: cell 3"), e.Message);
            }
        }

        string DrawCell() => string.Concat(Enumerable.Range(0, random.Next(5)).Select(_ => pieces[random.Next(pieces.Length)])).Trim();

        string Write(string cell, char separator) =>
            cell.StartsWith('"') || cell.Contains(separator) || cell.Contains('\n') || random.Next(4) == 0
                ? $"\"{cell.Replace("\"", "\"\"")}\""
                : cell;
    }

    [Fact]
    public void Numbers_HaveTheBitsOfDotNet()
    {
        var random = new Random(1);
        string[] numbers = [.. Enumerable.Range(0, 5000).Select(i =>
            ((random.NextDouble() - 0.5) * Math.Pow(10, random.Next(-30, 30))).ToString(i % 2 == 0 ? "R" : $"F{i % 25}", CultureInfo.InvariantCulture))];

        CsvText.ForEachRow("a.csv", new StringReader(string.Join('\n', numbers)), new(0, ',', []), (line, row) =>
        {
            Assert.True(row.TryRead(0, out var value));
            Assert.Equal(BitConverter.DoubleToInt64Bits(double.Parse(numbers[line - 1], CultureInfo.InvariantCulture)), BitConverter.DoubleToInt64Bits(value));
            return true;
        });
    }

    private static List<string[]> Read(string text, char separator)
    {
        var rows = new List<string[]>();
        CsvText.ForEachRow("a.csv", new StringReader(text), new(0, separator, []), (_, row) =>
        {
            rows.Add([.. Enumerable.Range(0, row.Count).Select(column => row[column].ToString())]);
            return true;
        });
        return rows;
    }
}
