using System.Text.Json;

namespace Starling.Python;

/// <summary>A class of the user's file with its options, for the data of an experiment.</summary>
/// <param name="kind">Name of the class.</param>
/// <param name="options">Its options.</param>
/// <param name="task">What the experiment asks of it.</param>
internal sealed class PythonModel(string kind, OptionValues options, ModelTask task) : IEquatable<PythonModel>
{
    private readonly string _text = JsonSerializer.Serialize(ArgumentsOf(kind, options, task));

    /// <summary>What the process is told of it: class, options, what the data say, loss, number of outputs.</summary>
    public object[] Arguments { get; } = ArgumentsOf(kind, options, task);

    /// <summary>Features of a sample.</summary>
    public int Features => task.Input.Features;

    /// <summary>Outputs per sample.</summary>
    public int Outputs => IsText ? Features * task.Outputs : task.Outputs;

    /// <summary>Whether features are tokens, and the module scores the successor of each.</summary>
    public bool IsText => task.Input.IsText;

    /// <summary>The loss, where it has none of its own.</summary>
    public LossKind Loss => task.Loss;

    public static bool operator ==(PythonModel? one, PythonModel? other) => one?._text == other?._text;

    public static bool operator !=(PythonModel? one, PythonModel? other) => !(one == other);

    public bool Equals(PythonModel? other) => this == other;

    public override bool Equals(object? other) => other is PythonModel model && this == model;

    public override int GetHashCode() => _text.GetHashCode(StringComparison.Ordinal);

    private static object[] ArgumentsOf(string kind, OptionValues options, ModelTask task) =>
    [
        kind,
        options.ToDictionary(option => option.Name, option => option.Value),
        new
        {
            features = task.Input.Features,
            classes = task.Input.Classes,
            image = task.Input.Image is { } image ? new[] { image.Channels, image.Height, image.Width } : null,
        },
        task.Loss switch
        {
            _ when task.Input.IsText => "next_token",
            LossKind.Logistic => "logistic",
            LossKind.HalfSquaredError => "half_squared_error",
            _ => "cross_entropy",
        },
        task.Outputs,
    ];
}
