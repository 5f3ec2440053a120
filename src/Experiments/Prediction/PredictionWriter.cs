using System.Buffers;
using Starling.Algorithms.Vectors;

namespace Starling.Experiments.Prediction;

/// <summary>Applies a model, and writes one CSV row for each input row.</summary>
internal sealed class PredictionWriter
{
    private const int RowsAtATime = 8192;

    private static readonly SearchValues<char> _special = SearchValues.Create(",;\"\t\r\n");

    private readonly PredictionInput _input;
    private readonly Architecture _model;
    private readonly Vector _parameters;
    private readonly string[] _classes;

    /// <exception cref="InputException">The samples do not fit the model.</exception>
    public PredictionWriter(SavedModel saved, PredictionInput input)
    {
        var (model, values, classes) = saved.Build(input.Samples.Features);
        model.Check(input.Samples);
        _input = input;
        _model = model;
        _parameters = Vector.Of(values);
        _classes = [.. Enumerable.Range(0, classes).Select(label => saved.Description.Classes?.ElementAtOrDefault(label) ?? $"{label}")];
    }

    // CSV readers skip a blank line, so a single empty cell needs quotes.
    private string EmptyRow => _classes.Length == 0 ? "\"\"" : new(',', _classes.Length);

    /// <summary>Returns the lines of the file: a label and each class's probability, or a value.</summary>
    public IEnumerable<string> ListLines(CancellationToken cancellation)
    {
        var columns = _classes.Select(name => FormatText($"probability_{name}"));
        yield return string.Join(',', columns.Prepend(_classes.Length == 0 ? "value" : "label"));
        var next = 0;
        foreach (var (position, line) in _input.Positions.Zip(PredictRows(cancellation)))
        {
            for (; next < position; next++)
                yield return EmptyRow;
            next++;
            yield return line;
        }

        for (; next < _input.Rows; next++)
            yield return EmptyRow;
    }

    private static string FormatText(string text)
    {
        var isPlain = !TableCells.LooksLikeFormula(text) && !text.AsSpan().ContainsAny(_special);
        return isPlain || decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _) ? text : TableCells.Quote(text);
    }

    private static string FormatNumber(double value) => ((float)value).ToString(CultureInfo.InvariantCulture);

    private IEnumerable<string> PredictRows(CancellationToken cancellation)
    {
        var samples = _input.Samples;
        if (_classes.Length > 0)
            samples = Dataset.From(samples.Storage, samples.Features, new int[samples.Count], _classes.Length, image: null);
        var networks = Enumerable.Range(0, Math.Min(Environment.ProcessorCount, 8)).Select(_ => _model.CreateNetwork());
        var evaluator = new Evaluator([.. networks]) { Cancellation = cancellation };
        foreach (var rows in Enumerable.Range(0, samples.Count).Chunk(RowsAtATime))
        {
            var results = SampleResults.For(rows.Length, forMetrics: true).WithProbabilities(_classes.Length);
            evaluator.Evaluate(_parameters, samples, rows, results);
            for (var row = 0; row < rows.Length; row++)
                yield return FormatRow(results, row);
        }
    }

    private string FormatRow(SampleResults results, int row)
    {
        if (!double.IsFinite(results.Scores[row]))
            return EmptyRow;
        if (_classes.Length == 0)
            return FormatNumber(results.Scores[row]);
        var probabilities = results.Probabilities.Select(ofClass => FormatNumber(ofClass[row]));
        return string.Join(',', probabilities.Prepend(FormatText(_classes[results.Predicted[row]])));
    }
}
