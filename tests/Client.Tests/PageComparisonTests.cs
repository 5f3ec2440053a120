using System.Text.Json;
using System.Xml.Linq;

namespace Starling.Client.Tests;

/// <summary>Experiments beside each other on the page: which is better, in what they differ, and how their curves are looked at.</summary>
[Slow]
public sealed class PageComparisonTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [BrowserFact]
    public async Task AStudy_OpensWithWhichArmIsBetter_AndInWhatTheyDiffer()
    {
        await StudyAsync("0.01", "0.02", "0.05", "0.2");
        await using var server = await PageServer.StartAsync(_folder["study"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.getElementById('status').innerText.startsWith('20 runs,') && document.querySelectorAll('#charts canvas').length === 3");

        await browser.WaitAsync("document.querySelectorAll('#better tbody tr').length === 4");

        // As the table of the study has it.
        var table = File.ReadAllLines(_folder["study/table.csv"]).Select(line => line.Split(',')).ToArray();
        var verdict = Array.IndexOf(table[0], "verdict");
        var said = await TextsAsync(browser, "#better tbody tr", "row => row.cells[0].innerText.trim() + ' ' + row.cells[1].innerText.replace(/[▲▼] /, '')");
        Assert.Equal(table[1..].Select(row => $"{row[0]} {(row[verdict] == "open" ? "not significant" : row[verdict])}"), said);
        Assert.Contains("better", said.Select(text => text.Split(' ')[1]));
        Assert.Equal(["local.learning_rate 0.01 0.02 0.05 0.2"], await TextsAsync(browser, "#differ tbody tr", "row => [...row.cells].map(cell => cell.innerText).join(' ')"));
        Assert.Equal(4, (int?)await browser.EvaluateAsync("document.querySelectorAll('.legend tbody tr').length"));
        Assert.Empty(await browser.FaultsAsync());

        // The same runs as a sweep.
        await browser.EvaluateAsync("document.getElementById('all').click()");
        await browser.EvaluateAsync("(menu => { menu.value = 'local.learning_rate'; menu.dispatchEvent(new Event('change')); })(document.getElementById('against'))");
        await browser.WaitAsync("document.querySelector('.sweep') && document.getElementById('sweep-figure').naturalWidth > 0");
        var (_, sweep, _) = await Captured.RunAsync("compare", _folder["study"], "--vary", "local.learning_rate");
        var rows = await TextsAsync(browser, ".sweep tr", "row => [...row.cells].map(cell => cell.innerText).join(' ')");
        Assert.Equal(sweep.Split('\n')[..4].Where(line => line[0] != '─').Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))), rows);
        Assert.StartsWith("%PDF", (string?)await browser.EvaluateAsync("post('/comparison/figure.pdf', createComparisonBody()).then(reply => reply.text())"));
        Assert.Empty(await browser.FaultsAsync());
        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task TheFileOfCompare_SaysTheSameWithoutAServer()
    {
        await StudyAsync("0.01", "0.2");
        var (code, _, error) = await Captured.RunAsync("compare", _folder["study"], "--baseline", "rate-0-2", "--out", _folder["figures"]);
        Assert.True(code == ExitCode.Done, error);

        await using var browser = await Browser.OpenAsync(new(_folder["figures/comparison.html"]));
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        Assert.Equal(["rate-0-2 baseline", "rate-0-01 ▼ worse"], await TextsAsync(browser, "#better tbody tr", "row => row.cells[0].innerText.trim() + ' ' + row.cells[1].innerText"));
        Assert.DoesNotContain(
            await TextsAsync(browser, "#better li", "note => note.textContent"),
            note => note.StartsWith("local.learning_rate differs", StringComparison.Ordinal));
        Assert.Equal(["local.learning_rate"], await TextsAsync(browser, "#differ tbody tr", "row => row.cells[0].innerText"));
        Assert.Empty(await browser.FaultsAsync());
        Assert.Empty(browser.Errors);
        Assert.Single(browser.Requests);
    }

    [BrowserFact]
    public async Task TheList_IsSortedAndFiltered_AndOpensToSeeds()
    {
        await StudyAsync("0.01", "0.2");
        await using var server = await PageServer.StartAsync(_folder["study"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#runs tr').length === 2");

        await browser.EvaluateAsync("document.querySelectorAll('.runs thead button')[2].click()");
        Assert.Equal(["rate-0-2", "rate-0-01"], await RowsAsync(browser));
        await browser.EvaluateAsync("document.querySelectorAll('.runs thead button')[2].click()");
        Assert.Equal(["rate-0-01", "rate-0-2"], await RowsAsync(browser));
        Assert.Equal("ascending", (string?)await browser.EvaluateAsync("document.querySelectorAll('.runs thead th')[2].ariaSort"));

        await browser.EvaluateAsync("document.querySelector('.opener').click()");
        Assert.Equal(["rate-0-01", "seed 0", "seed 1", "seed 2", "seed 3", "seed 4", "rate-0-2"], await RowsAsync(browser));
        foreach (var (filter, found) in ((string, string[])[])[
            ("learning_rate=0.20", ["rate-0-2"]), ("state:running", []), ("RATE-0-2 fedavg", ["rate-0-2"]), ("local.steps=2 seed=7", [])])
        {
            await browser.EvaluateAsync($"(field => {{ field.value = '{filter}'; field.dispatchEvent(new Event('input')); }})(document.getElementById('filter'))");
            Assert.Equal(found, await RowsAsync(browser));
        }

        Assert.Empty(browser.Errors);
    }

    [BrowserFact]
    public async Task AChart_FitsWhatIsShown_AndALinkKeepsTheView()
    {
        await RunAsync("short", "rounds=3");
        await RunAsync("long", "rounds=40");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#runs tr').length === 2");
        await browser.EvaluateAsync("document.querySelectorAll('#runs input').forEach(box => box.checked || box.click())");
        await browser.WaitAsync("document.querySelectorAll('.legend tbody tr').length === 2");
        const string Ends = "charts.charts.get('train_loss').plot.scales.x.max";
        Assert.Equal(40, (double?)await browser.EvaluateAsync(Ends));

        await browser.EvaluateAsync("[...document.querySelectorAll('.legend button')].find(button => button.innerText.includes('long')).click()");
        Assert.Equal(3, (double?)await browser.EvaluateAsync(Ends));
        await browser.EvaluateAsync("document.querySelector('.legend button').click(); charts.zoom([2, 3]); document.querySelector('[name=logY]').click()");
        await using var link = await browser.OpenTabAsync(new((string)(await browser.EvaluateAsync("location.href"))!));
        await link.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        Assert.Equal("[2,3,true,2]", (await link.EvaluateAsync(
            "(({ scales: { x, y } }) => [x.min, x.max, y.distr === 3, document.querySelectorAll('#runs input:checked').length])(charts.charts.get('train_loss').plot)"))!.ToJsonString());
        Assert.Empty(link.Errors);
    }

    [BrowserFact]
    public async Task AChart_IsSavedAsSvgAndPdf()
    {
        await RunAsync("saved", "rounds=5");
        await using var server = await PageServer.StartAsync(_folder["runs"], 0);
        await using var browser = await Browser.OpenAsync(server.Url);
        await browser.WaitAsync("document.querySelectorAll('#charts canvas').length === 3");

        var svg = XElement.Parse((string)(await browser.EvaluateAsync("svgOf(drawingOf(charts.charts.get('train_loss')))"))!);
        var pdf = (string)(await browser.EvaluateAsync("String.fromCharCode(...pdfOf(drawingOf(charts.charts.get('train_loss'))))"))!;

        Assert.Contains(svg.Descendants(), text => text.Value == "Training loss");
        Assert.Contains(svg.Descendants(), line => ((string?)line.Attribute("points"))?.Split(' ').Length == 5);
        var table = int.Parse(pdf[(pdf.IndexOf("startxref\n", StringComparison.Ordinal) + 10)..].Split('\n')[0]);
        Assert.StartsWith("xref\n0 7\n", pdf[table..]);
        var places = pdf[table..].Split('\n')[3..9].Select(line => int.Parse(line[..10])).ToArray();
        Assert.All(places.Index(), place => Assert.StartsWith($"{place.Index + 1} 0 obj", pdf[place.Item..]));
        Assert.Contains("(Training loss) Tj", pdf);
    }

    private static Task<string[]> RowsAsync(Browser browser) => TextsAsync(browser, "#runs tr", "row => row.querySelector('b').innerText");

    private static async Task<string[]> TextsAsync(Browser browser, string selector, string text) =>
        JsonSerializer.Deserialize<string[]>(await browser.EvaluateAsync($"[...document.querySelectorAll('{selector}')].map({text})"))!;

    // A study of experiments that differ by their learning rate, with five seeds.
    private async Task StudyAsync(params string[] rates)
    {
        var files = rates.Select(rate => _folder.Write(
            $"rate-{rate.Replace('.', '-')}.yaml", CompareTests.Experiment.Replace("name: small\n", "").Replace("rounds: 3", "rounds: 8").Replace("learning_rate: 0.1", $"learning_rate: {rate}")));
        var (code, _, error) = await Captured.RunAsync(["run", .. files, "--seeds", "5", "--out", _folder["study"], "--quiet"]);
        Assert.True(code == ExitCode.Done, error);
    }

    private async Task RunAsync(string name, string set)
    {
        var file = _folder.Write("small.yaml", CompareTests.Experiment);
        var (code, _, error) = await Captured.RunAsync("run", file, "--out", _folder["runs"], "--quiet", "--set", $"name={name}", "--set", set);
        Assert.True(code == ExitCode.Done, error);
    }
}
