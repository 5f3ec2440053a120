using Starling.Experiments.Prediction;

namespace Starling.Client.Commands;

/// <summary><c>starling predict</c>: applies a trained model to new samples.</summary>
internal sealed class PredictCommand(Terminal terminal, Catalogue catalogue)
{
    private const int LinesPerWrite = 1024;

    private readonly Argument<string> _model = new("model")
    {
        Description = "A run directory, its best.safetensors, or the model.safetensors of a run or site. If its module ran in Python, "
            + "name the plug-in first.",
    };

    private readonly Argument<string> _data = new("data")
    {
        Description = "A CSV, Parquet or NPZ file, an image, or a directory or zip archive of images. It needs no labels.",
    };

    public Command Create() => new ExampleCommand(
        "predict",
        "Apply a trained model to new samples, and print a CSV with one row for each: its label and probabilities, or its value.",
        "starling predict runs/patients/20260101-120000-0123abcd new.csv",
        "starling predict net.py runs/pets/20260101-120000-0123abcd photos")
    {
        _model, _data,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed, cancellation), cancellation));

    private void Execute(ParseResult parsed, CancellationToken cancellation)
    {
        var model = new SavedModel(parsed.GetValue(_model)!, catalogue);
        var input = PredictionInput.Read(parsed.GetValue(_data)!, model);
        var writer = new PredictionWriter(model, input);
        foreach (var lines in writer.ListLines(cancellation).Chunk(LinesPerWrite))
            terminal.Out.Write(string.Join('\n', lines) + "\n");
        foreach (var note in writer.Notes)
            terminal.Error.WriteLine($"note: {note}");
    }
}
