using System.Text.RegularExpressions;

namespace Starling.Simulation.Tests.Runs.Studies;

public sealed class StudyFormatsTests : IDisposable
{
    private static readonly string[] _names =
    [
        "fedavg", "fedprox-μ0.1", "[old] fedavgm", "lr<1", "=1+1", "*a*_b_|\"c\"", "gru\u0308n 中", "50%_&#{}$~^\\", "two\nlines",
        "fedprox-learning-rate-0.01-学习率衰减对照实验",
    ];

    private readonly StudyFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Names_StayTextInSpreadsheetsAndMarkdown_AndVerify()
    {
        var table = Write(_names);

        Assert.Contains("\n'=1+1,3,0,", Read("table.csv"));
        Assert.Contains("\n'=1+1,1,complete,", Read("runs.csv"));
        Assert.Contains("| \\*a\\*\\_b\\_\\|\"c\" |", Read("table.md"));
        Assert.Contains("| \\[old] fedavgm |", Read("table.md"));
        Assert.Empty(StoredResults.ErrorsIn(_folder.Path, table.Comparison));
    }

    [LatexFact]
    public void TheTable_CompilesWithPdflatex_WhateverTheNames()
    {
        var letters = Enumerable.Range(0x20, 0x160).Concat(Enumerable.Range(0x391, 0x40)).Select(code => (char)code);
        Write([.. _names, .. letters.Chunk(10).Select(chunk => new string(chunk))]);
        File.WriteAllText(
            Path.Combine(_folder.Path, "paper.tex"),
            @"\documentclass{article}\usepackage{booktabs}\pdfpageheight=2000pt\begin{document}\input{table.tex}\end{document}");

        Tool.Run(_folder.Path, "pdflatex", "-interaction=nonstopmode", "-halt-on-error", "paper.tex");

        var text = Tool.Run(_folder.Path, "pdftotext", "-layout", "paper.pdf", "-");
        Assert.All(["[old] fedavgm", "lr<1", "=1+1", "(U+4E2D)"], name => Assert.Contains(name, text));
        Assert.Matches(@"fedprox-[μµ]0\.1", text);
    }

    [LatexFact]
    public void TheFigure_EmbedsItsFonts_AndShowsTheNames()
    {
        Write(_names);

        var fonts = Tool.Run(_folder.Path, "pdffonts", "figure.pdf").Split('\n')[2..];
        var text = Tool.Run(_folder.Path, "pdftotext", "figure.pdf", "-");

        Assert.Equal(2, fonts.Length);
        Assert.All(fonts, font => Assert.Matches(new Regex("Liberation Sans.* TrueType +Identity-H +yes yes yes"), font));
        Assert.All(["fedprox-μ0.1", "[old] fedavgm", "grün (U+4E2D)", "Difference vs fedavg"], name => Assert.Contains(name, text));
    }

    private string Read(string name) => File.ReadAllText(Path.Combine(_folder.Path, name));

    private StudyTable Write(string[] names)
    {
        var arms = names.Select((name, i) => _folder.Arm("fedavg", [0.5, 0.6 + (0.001 * i), 0.7]) with { Name = name });
        var table = new StudyTable(new([.. arms], new()));
        StudyResults.Write(table, _folder.Path);
        return table;
    }
}
