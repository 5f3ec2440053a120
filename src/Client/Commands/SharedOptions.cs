namespace Starling.Client.Commands;

/// <summary>Arguments and options that several commands have.</summary>
internal static class SharedOptions
{
    public static Argument<string[]> Files() => new("file")
    {
        Description = "Experiment files. To use your own algorithm or model, put its plug-in (a .py or .cs file) first, directly after "
            + "the command.",
        Arity = ArgumentArity.OneOrMore,
    };

    public static Option<string[]> Sets(string what = "a key of the experiment file") => new("--set")
    {
        Description = $"Override {what}. Can be repeated.",
        HelpName = "KEY=VALUE",
        Arity = ArgumentArity.OneOrMore,
    };

    /// <summary>Refuses numbers below 0, in the name of the option.</summary>
    /// <typeparam name="T">int or int?.</typeparam>
    public static void FromZero<T>(this Option<T> option) => option.Validators.Add(result =>
    {
        if (result.GetValueOrDefault<T>() is int value and < 0)
            result.AddError($"{option.Name}: expected an integer >= 0, got {value}.");
    });
}
