using System.Xml.Linq;

namespace Starling.Simulation.Tests.Runs.Results;

public sealed class RunReportTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public void AFileOfANewerVersion_IsNotCalledDamaged()
    {
        Assert.Contains("upgrade Starling", Assert.Throws<InputException>(() => Manifest.Parse("{ \"format\": 2, \"name\": [] }"u8, "m")).Message);
        Assert.Contains("upgrade Starling", Assert.Throws<InputException>(() => RunViews.Parse("{ \"format\": 2 }"u8, "v")).Message);
        Assert.Contains("the file is corrupt", Assert.Throws<InputException>(() => RunViews.Parse("{ \"format\": 1 }"u8, "v")).Message);
    }

    [Fact]
    public void Run_LeavesAReportWithItsHashesAndConfiguration()
    {
        var directory = Run("fedavg", "local.learning_rate=0.0625");
        var report = File.ReadAllText(Path.Combine(directory, "report.html"));
        Assert.Contains(Manifest.Read(Path.Combine(directory, "manifest.json")).Hashes.Final!, report);
        Assert.Contains("<th scope=\"row\">local.learning_rate</th><td>0.0625</td>", report);
        Assert.Contains("<th scope=\"row\">data.partition.kind</th><td>dirichlet</td>", report);
    }

    [Theory]
    [InlineData("fedavg", "<span>simulated time</span>", "<span>mean staleness of updates</span>", "devices={ kind: constant, per_sample: 1ms }", "schedule.kind=asynchronous")]
    [InlineData("fedavg", "<span>simulated epsilon, with delta 0.001</span>", "<span>uploaded</span>", "local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, delta: 0.001 }")]
    [InlineData("fedavg", "F1 macro", "<span>downloaded</span>", "evaluation.metrics=[f1]")]
    [InlineData("dfedavg", "<span>sent to neighbours</span>", "<title>to neighbours</title>")]
    public void WhatMattersInARun_IsSaidAtTheTop(string algorithm, string one, string other, params string[] sets)
    {
        var report = File.ReadAllText(Path.Combine(Run(algorithm, sets), "report.html"));

        Assert.Contains(one, report);
        Assert.Contains(other, report);
        Assert.Equal(sets.Contains("schedule.kind=asynchronous"), report.Contains("\"declared\":[null"));
    }

    [Fact]
    public void Report_AsksTheNetworkForNothing()
    {
        var report = File.ReadAllText(Path.Combine(Run("fedavg"), "report.html"))
            .Replace("http://www.w3.org/2000/svg", "", StringComparison.Ordinal)
            .Replace("https://github.com/leeoniya/uPlot", "", StringComparison.Ordinal);
        Assert.Contains("default-src 'none'", report);
        Assert.DoesNotContain("http://", report);
        Assert.DoesNotContain("https://", report);
        Assert.DoesNotMatch(@"url\((?!#)", report);
        Assert.DoesNotContain("@import", report);
    }

    [Fact]
    public void Report_IsWellFormed()
    {
        var report = File.ReadAllText(Path.Combine(Run("dfedavg"), "report.html"));
        var (start, end) = (report.IndexOf("<html", StringComparison.Ordinal), report.IndexOf("<script", StringComparison.Ordinal));
        var page = XElement.Parse($"{report[start..end]}</body></html>");
        Assert.Equal(5, page.Descendants("figure").Count());
    }

    [Theory]
    [InlineData("fedavg", new[] { "Loss", "Test accuracy", "Cumulative bytes", "Cumulative wall time" })]
    [InlineData("dfedavg", new[] { "Loss", "Test accuracy", "Consensus distance", "Cumulative bytes", "Cumulative wall time" })]
    public void Curves_ShowWhatWasMeasured(string algorithm, string[] titles)
    {
        var figure = XElement.Load(Path.Combine(Run(algorithm), "curves.svg"));
        var title = figure.Descendants().Where(e => (string?)e.Attribute("class") == "title");
        Assert.Equal(titles, title.Select(e => e.Value.Split(" (")[0]));
        var lines = figure.Descendants().Where(e => e.Name.LocalName == "title").Select(name => name.ElementsAfterSelf().First()).ToArray();
        Assert.NotEmpty(lines);
        Assert.All(lines, line => Assert.Equal(5, line.Attribute("points")!.Value.Split(' ').Length));
    }

    [Fact]
    public void Texts_AreEscaped()
    {
        var path = Path.Combine(_folder.Path, "page.html");
        const string name = "<i>a & b</i>";
        var body = Html.Paragraph(name) + Html.ListFindings([new("warning", "sites", name)]) + Html.Facts([(name, name)]) + Html.Table([name], [[name]]) + Html.Tiles([(name, name)]);
        new ReportPage(name, name, []) { Below = Html.Section(name, body) }.Write(path);
        var page = File.ReadAllText(path);
        Assert.DoesNotContain("<i>", page);
        Assert.Equal(12, page.Split("&lt;i&gt;a &amp; b&lt;/i&gt;").Length - 1);
    }

    [Fact]
    public void Configuration_JoinsSectionsAndKeys() => Assert.Equal(
        [("a", "1"), ("b.c.d", "x: y"), ("b.e", "2"), ("f", "[1, 2]")],
        Configuration.Of("a: 1\nb:\n  c:\n    d: x: y\n  e: 2\nf: [1, 2]\n"));

    public void Dispose() => _folder.Dispose();

    private string Run(string algorithm, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return recorder.Directory;
    }
}
