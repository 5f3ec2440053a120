namespace Starling.Simulation.Tests.Generated;

/// <summary>One value of one key of the experiment file.</summary>
/// <param name="Key">The dotted key.</param>
/// <param name="Value">Its value in YAML.</param>
/// <param name="Context">The overrides that create the sections around the key, outermost first.</param>
internal sealed record Feature(string Key, string Value, string[] Context)
{
    public string Set => $"{Key}={Value}";

    /// <summary>The outermost key that the feature sets. Two features of one group cannot be combined.</summary>
    public string Group => Combination.KeyOf(Context.FirstOrDefault() ?? Set);

    /// <summary>Whether the feature only changes a quantity inside a section that another feature switches on.</summary>
    public bool IsTuning { get; init; }
}
