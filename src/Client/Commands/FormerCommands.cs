namespace Starling.Client.Commands;

/// <summary>
/// Commands and options of earlier versions that are gone: help does not show them, and whoever calls them reads what to use now.
/// </summary>
internal static class FormerCommands
{
    /// <summary><c>starling bench</c>.</summary>
    public static Command Bench()
    {
        var command = new ExampleCommand("bench", "No longer part of the tool.")
        {
            new Argument<string[]>("arguments") { Arity = ArgumentArity.ZeroOrMore }, new Option<string>("--runs"),
        };
        command.Hidden = true;
        return command.Does((ParseResult _, CancellationToken _) => Task.FromException(new InputException(
            "starling bench: benchmarks are no longer part of the tool; run `bench/run` in a checkout of Starling, for "
                + "example `bench/run w1`.")));
    }

    /// <summary>An option without a value; whoever gives it reads what to use now.</summary>
    /// <param name="name">The option.</param>
    /// <param name="remedy">What to use now.</param>
    public static Option<bool> Option(string name, string remedy)
    {
        var option = new Option<bool>(name) { Hidden = true };
        option.Validators.Add(given =>
        {
            if (!given.Implicit)
                given.AddError($"{name} was removed; {remedy}.");
        });
        return option;
    }
}
