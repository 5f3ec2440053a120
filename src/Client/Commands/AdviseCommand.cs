using Starling.Runs.Advice;

namespace Starling.Client.Commands;

/// <summary><c>starling advise</c>: how many local steps, and which pattern of exchange, suit some links.</summary>
internal sealed class AdviseCommand(Terminal terminal, Catalogue catalogue)
{
    private const int MaxSteps = 1_000_000;

    private readonly Argument<string> _file = new("file") { Description = "Experiment file with a devices section." };
    private readonly Option<string[]> _links = new("--links")
    {
        Description = "Measured links: a CSV file with from, to, bits_per_second and latency_s, or iperf3 -J reports. Default: "
            + "the network section.",
        HelpName = "FILE",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<double?> _target = new("--target-loss")
    {
        Description = "Train until this test loss is reached, and recommend the fastest configuration.",
        HelpName = "LOSS",
    };
    private readonly Option<string?> _steps = new("--steps")
    {
        Description = "Numbers of local steps between two exchanges to try. Default: 1, 2, 4, … 512.",
        HelpName = "H,H,…",
    };
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<string?> _output = new("--out")
    {
        Description = "Directory for best.yaml, links.csv and the runs. Default: runs/advice.",
        HelpName = "DIR",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "advise",
        "Recommend the number of local steps and the communication pattern for measured network links.",
        "starling advise examples/diloco/diloco.yaml --links examples/diloco/links.csv",
        "starling advise train.yaml --links iperf/*.json --target-loss 1.9 --steps 8,64")
    {
        _file, _links, _target, _steps, _sets, _output, _json,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed, cancellation), cancellation));

    private void Execute(ParseResult parsed, CancellationToken cancellation)
    {
        var (target, steps) = (parsed.GetValue(_target), parsed.GetValue(_steps)?.Split(',').Select(StepsOf).ToArray());
        if (target is { } loss && !double.IsFinite(loss))
            throw new InputException($"--target-loss: expected a finite number, got {loss}.");
        var file = CheckedFile.Load("advise", parsed.GetValue(_file)!, parsed.GetValue(_sets)!, catalogue);
        file.WriteOverrideNotes(terminal);
        var task = file.Naming(() => AdviceTask.Create(file.Experiment with { Recent = new() }, parsed.GetValue(_links)!, steps, target));
        var folder = parsed.GetValue(_output) ?? Path.Combine("runs", "advice");
        var adviser = new Adviser(task, Path.GetFullPath(folder), file.Inputs);
        var advice = file.Naming(() => adviser.Run(name => terminal.Error.WriteLine($"{name} …"), cancellation));
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, AdviceText.Json(advice));
        else
            AdviceText.Write(terminal, advice, target, Path.Combine(folder, Path.GetFileName(adviser.Files.Best)));
        if (advice.Best is null)
            throw new StarlingException(
                $"No run reached a loss of {target}; increase rounds in the experiment file, or raise --target-loss.");
    }

    private static int StepsOf(string text) => int.TryParse(text, out var steps) && steps is >= 1 and <= MaxSteps
        ? steps
        : throw new InputException($"--steps: '{text}' is not an integer from 1 to {MaxSteps}; pass a list such as 1,8,64.");
}
