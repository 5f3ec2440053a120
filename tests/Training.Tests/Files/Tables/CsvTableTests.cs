using System.IO.Compression;
using System.Text;

namespace Starling.Training.Tests.Files.Tables;

public sealed class CsvTableTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Table_IsReadWithTheLabelSetApart()
    {
        var table = Read(_folder.Write("a.csv", "a,label,b\n1,0,2.5\n\n-3e2,4,.5\n"), "label");

        Assert.Equal(["a", "b"], table.Columns);
        Assert.Equal(2, table.Rows);
        Assert.Equal([1f, 2.5f, -300, 0.5f], table.Features);
        Assert.Equal([0.0, 4], table.Labels);
    }

    [Fact]
    public void EveryBadCell_IsNamedByLine()
    {
        var error = Assert.Throws<InputException>(() => Read(_folder.Write("a.csv", "a,b,label\n1,x,0\n1,2\n1,2,NaN\n1,2,1\n"), "label"));

        Assert.Equal(3, error.Faults.Count);
        Assert.Contains("line 2, column 'b': 'x'", error.Faults[1], StringComparison.Ordinal);
        Assert.Contains("line 3: the row has 2 cells, but the header has 3", error.Faults[0], StringComparison.Ordinal);
        Assert.Contains("line 4, column 'label': 'NaN'", error.Faults[2], StringComparison.Ordinal);
    }

    [Fact]
    public void AColumnOfText_IsOneFault()
    {
        var rows = string.Concat(Enumerable.Range(0, 30).Select(i => $"{i},checked,{(i == 25 ? "x" : "1")},0\n"));
        var error = Assert.Throws<InputException>(() => Read(_folder.Write("a.csv", $"a,remarks,b,label\n{rows}"), "label"));

        Assert.Equal(2, error.Faults.Count);
        Assert.EndsWith("column 'remarks' contains text, such as 'checked'\nSet these keys in the data section:\n  categories: auto", error.Faults[1]);
        Assert.Contains("line 27, column 'b': 'x' is not a finite number", error.Faults[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\"a\",\"label\",\"b\"\n\"1\",\"0\",2.5\n-3,4,\".5\"\n")]
    [InlineData("a;label;b\n1;0;2.5\n-3;4;.5\n")]
    [InlineData("a;label;b\r\n1;0;2,5\r\n-3;4;0,5\r\n")]
    [InlineData("a\tlabel\tb\n1\t0\t2,5\n-3\t4\t,5\n")]
    [InlineData("a|label|b\n1|0|2.5\n\n-3|4|.5")]
    [InlineData("\uFEFF a , \"label\" , b\n 1 , 0 , 2.5\n -3 , 4 , .5\n")]
    public void QuotesSeparatorsAndDecimalCommas_AreReadAlike(string text)
    {
        var table = Read(_folder.Write("a.csv", text), "label");

        Assert.Equal(["a", "b"], table.Columns);
        Assert.Equal([1f, 2.5f, -3, 0.5f], table.Features);
        Assert.Equal([0.0, 4], table.Labels);
        Assert.Equal(text.Contains("2,5", StringComparison.Ordinal), table.HasDecimalCommas);
    }

    [Theory]
    [InlineData("1e39,0,1", "line 3, column 'a': '1e39' is not a finite number in float32")]
    [InlineData("-1e39,0,1", "line 3, column 'a': '-1e39' is not a finite number in float32")]
    [InlineData("1e999,0,1", "line 3, column 'a': '1e999' is not a finite number")]
    [InlineData("inf,0,1", "line 3, column 'a': 'inf' is not a finite number")]
    [InlineData("1,nan,1", "line 3, column 'b': 'nan' is a missing value")]
    [InlineData("1,,1", "line 3, column 'b': the cell is empty")]
    [InlineData("1,0,", "line 3, column 'label': the cell is empty")]
    [InlineData("1,0,nan", "line 3, column 'label': 'nan' is a missing value")]
    [InlineData("1,0,1e39", "line 3, column 'label': '1e39' is not a finite number in float32")]
    [InlineData("1,0,cat", "line 3, column 'label': 'cat' is text, but the label in line 2 is a number")]
    [InlineData("\"0,5\",0,1", "line 3, column 'a': '0,5' is not a finite number; if you use decimal commas, use semicolons as the delimiter")]
    public void WhatFloat32CannotHold_IsNamedByLineAndColumn(string row, string expected) =>
        Refusal.Says(expected, () => Read(_folder.Write("a.csv", $"a,b,label\n1,2,0\n{row}\n"), "label"));

    [Fact]
    public void CommasAndPoints_AreNotMixed() => Refusal.Says(
        "mixes decimal commas (line 2) and decimal points (line 3)",
        () => Read(_folder.Write("a.csv", "a;label\n1,5;0\n1.5;1\n"), "label"));

    [Theory]
    [InlineData("Results of spring,,\na,label,b\n1,0,2.5\n-3,4,.5\n", "line 1 is not a header and was skipped")]
    [InlineData("Clinic\nExported,2026\n\na;label;b\n1;0;2.5\n-3;4;.5\n", "lines 1 to 3 are not a header and were skipped")]
    [InlineData("sep=;\r\na;label;b\r\n1;0;2,5\r\n-3;4;0,5\r\n", "line 1 is not a header")]
    [InlineData("a,label,b,\n1,0,2.5,\n-3,4,.5,\n", null)]
    [InlineData("a,label,b\n1,0,2.5,\n-3,4,.5\n", null)]
    [InlineData(",a,label,b\n,1,0,2.5\n,,,\n,-3,4,.5\n,,,\n", null)]
    [InlineData("A , Label,b\n1,0,2.5\n-3,4,.5\n", null)]
    [InlineData("a,label,b\r1,0,2.5\r-3,4,.5\r", null)]
    [InlineData("a;label;b\n1;0;2,5\n\u22123;4;0,5\n", null)]
    public void WhatSpreadsheetsAdd_IsLeftOut(string text, string? above)
    {
        var table = Read(_folder.Write("a.csv", text), "label");

        Assert.Equal([1f, 2.5f, -3, 0.5f], table.Features);
        Assert.Equal([0.0, 4], table.Labels);
        Assert.Equal(above is null, table.Above is null);
        Assert.Contains(above ?? "", table.Above ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public void TrueAndFalse_AreOneAndZeroAsFeatures_AndTextAsLabels()
    {
        var table = Read(_folder.Write("a.csv", "a,label\nTrue,yes\nFALSE,True\n"), "label");

        Assert.Equal([1f, 0], table.Features);
        Assert.Equal(["yes", "True"], table.TextLabels!);
    }

    [Fact]
    public void Thousands_AreNotTakenForFractions()
    {
        Assert.Equal([1234.5f, 2], Read(_folder.Write("a.csv", "a;label\n1\u202F234,5;0\n2,0;1\n"), "label").Features);
        Assert.Equal([1.234f, 0.5f], Read(_folder.Write("a.csv", "a;label\n1,234;0\n0,5;1\n"), "label").Features);
        Refusal.Says("'1.234,5' is not a finite number; remove the thousands separators", () => Read(_folder.Write("a.csv", "a;label\n1.234,5;0\n"), "label"));
        Refusal.Says("'45.000' in line 2 is ambiguous", () => Read(_folder.Write("a.csv", "a;label\n45.000;0\n950;1\n"), "label"));
        Refusal.Says("'1,234' in line 2 is ambiguous", () => Read(_folder.Write("a.csv", "a\tlabel\n1,234\t0\n"), "label"));
        Refusal.Says("'1,234' is not a finite number; remove the thousands separator or, if it is a decimal comma, use semicolons", () => Read(_folder.Write("a.csv", "a,label\n\"1,234\",0\n"), "label"));
    }

    [Fact]
    public void TextLabels_StayText()
    {
        var table = Read(_folder.Write("a.csv", "a,label\n1,cat\n2,\"dog, \"\"big\"\"\"\n"), "label");

        Assert.Equal(["cat", "dog, \"big\""], table.TextLabels!);
        Assert.Empty(table.Labels);
    }

    [Fact]
    public void AColumnOfClients_IsNoFeature()
    {
        var table = Read(_folder.Write("a.csv", "a,client,label\n1,ann,0\n2,bob,1\n"), "label", "client");

        Assert.Equal(["a"], table.Columns);
        Assert.Equal(["ann", "bob"], table.Clients!);
        Refusal.Says("line 2, column 'client': the cell is empty", () => Read(_folder.Write("a.csv", "a,client,label\n1,,0\n"), "label", "client"));
        Refusal.Says("set data.partition.column to one of a, label", () => Read(_folder.Write("a.csv", "a,label\n1,0\n"), "label", "client"));
    }

    [Fact]
    public void BytesOfAnArchive_AreNoTable() =>
        Refusal.Says("expected CSV text, but found a zip archive; use source: npz", () => Read(_folder.Write("a.csv", [.. "PK\x03\x04"u8, 0, 0]), "label"));

    [Fact]
    public void AGzippedTableThatEndsTooEarly_IsRefused()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionMode.Compress, leaveOpen: true))
            gzip.Write(Encoding.ASCII.GetBytes("a,label\n" + string.Concat(Enumerable.Range(0, 5000).Select(i => $"{i * 7919 % 10007},{i % 2}\n"))));

        Refusal.Says("a.csv: the file is damaged", () => Read(_folder.Write("a.csv", packed.ToArray()[..^5000]), "label"));
    }

    [Theory]
    [InlineData(",a,label\n0,1,0\n", "column 1 has no name but contains values, so it is probably an index")]
    [InlineData("\"\",a,label\n\"1\",1,0\n", "column 1 has no name")]
    [InlineData("Unnamed: 0,a,label\n0,1,0\n", "column 1 is called 'Unnamed: 0'")]
    [InlineData("a,label,\n0,1,0\n", "column 3 has no name")]
    [InlineData("label,a,label\n0,1,0\n", "two columns are named 'label'")]
    [InlineData("", "empty")]
    [InlineData("a,b\n1,2\n", "no column 'label'; set data.label to one of a, b")]
    [InlineData("5.1,3.5,0\n4.9,3.0,0\n", "line 1 contains numbers instead of column names")]
    [InlineData("Spring\na,b\n1,2\n", "line 1 is not a header, and no later line contains 'label'")]
    [InlineData("a,label\n1,2,0\n2,3,1\n", "every row has one more cell than the header. If R wrote")]
    [InlineData("a,label\n1,2\n2,3,1\n", "a.csv, line 3: the row has 3 cells, but the header has 2")]
    [InlineData("\"a\" \"label\"\n1 0\n", "the column names in line 1 are separated by spaces; use commas")]
    [InlineData("a,label\n", "no rows")]
    [InlineData("label\n1\n", "no columns other than")]
    public void UnusableTable_IsRefused(string text, string expected) =>
        Refusal.Says(expected, () => Read(_folder.Write("a.csv", text), "label"));

    private static ParsedTable Read(string path, string label, string? clients = null)
    {
        var reader = new TableReader(new(label) { ClientColumn = clients });
        var table = InputFile.Read(path, file => CsvTable.Read(path, file, reader, reader.Rules));
        reader.Check();
        return table;
    }
}
