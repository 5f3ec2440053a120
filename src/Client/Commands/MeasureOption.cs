namespace Starling.Client.Commands;

/// <summary>The option <c>--measure</c> of <c>run</c> and <c>compare</c>.</summary>
internal sealed class MeasureOption : Option<string?>
{
    /// <param name="purpose">The start of its description.</param>
    public MeasureOption(string purpose)
        : base("--measure")
    {
        Description = $"{purpose}, such as f1_macro. For your own metric, add :max or :min. For the cost of reaching a target, "
            + "write rounds_to:0.9 or bytes_to:train_loss=0.05.";
        HelpName = "COLUMN";
    }

    /// <summary>The metric, or null if the option was not given.</summary>
    /// <exception cref="InputException">The value is not an evaluation column.</exception>
    public Measure? Read(ParseResult parsed) => parsed.GetValue(this) is { } text ? Measure.Parse(text) : null;
}
