using Starling.Reports.Advice;

namespace Starling.Client.Commands;

/// <summary><c>starling advise</c>: how many local steps, and which pattern of exchange, suit some links.</summary>
internal sealed class AdviseCommand(Terminal terminal, Catalogue catalogue)
{
    private const int MaxSteps = 1_000_000;

    private readonly Argument<string> _file = new("file") { Description = "Experiment file with section devices." };
    private readonly Option<string[]> _links = new("--links")
    {
        Description = "A CSV with from, to, bits_per_second and latency_s, or reports of iperf3 -J; by default section network.",
        HelpName = "FILE",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };
    private readonly Option<double?> _target = new("--target-loss")
    {
        Description = "Train until this test loss, and advise what is there soonest.",
        HelpName = "LOSS",
    };
    private readonly Option<string?> _steps = new("--steps")
    {
        Description = "Local steps between two exchanges to try; by default 1, 2, 4, … 512.",
        HelpName = "H,H,…",
    };
    private readonly Option<string[]> _sets = SharedOptions.Sets();
    private readonly Option<string?> _output = new("--out")
    {
        Description = "Folder for best.yaml, links.csv and the runs; by default runs/advice.",
        HelpName = "DIR",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "advise",
        "Say how many local steps, and which pattern of exchange, suit measured links.",
        "starling advise examples/diloco/diloco.yaml --links examples/diloco/links.csv",
        "starling advise train.yaml --links iperf/*.json --target-loss 1.9 --steps 8,64")
    {
        _file, _links, _target, _steps, _sets, _output, _json,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed, cancellation), cancellation));

    private void Execute(ParseResult parsed, CancellationToken cancellation)
    {
        var (target, steps) = (parsed.GetValue(_target), parsed.GetValue(_steps)?.Split(',').Select(StepsOf).ToArray());
        if (target is { } loss && !double.IsFinite(loss))
            throw new InputException($"--target-loss: give a finite number instead of {loss}.");
        var file = CheckedFile.Load("advise", [parsed.GetValue(_file)!], parsed.GetValue(_sets)!, catalogue).Single();
        var task = file.Naming(() => AdviceTask.Of(file.Experiment with { Recent = new() }, parsed.GetValue(_links)!, steps, target));
        var folder = parsed.GetValue(_output) ?? Path.Combine("runs", "advice");
        var adviser = new Adviser(task, Path.GetFullPath(folder));
        var advice = file.Naming(() => adviser.Run(name => terminal.Error.WriteLine($"{name} …"), cancellation));
        if (parsed.GetValue(_json))
            JsonLines.Write(terminal, AdviceText.Json(advice));
        else
            AdviceText.Write(terminal, advice, target, Path.Combine(folder, Adviser.BestFile));
        if (advice.Best is null)
            throw new StarlingException($"No run reached a loss of {target}; give the file more rounds, or a higher --target-loss.");
    }

    private static int StepsOf(string text) => int.TryParse(text, out var steps) && steps is >= 1 and <= MaxSteps
        ? steps
        : throw new InputException($"--steps: '{text}' is not a whole number from 1 to {MaxSteps}; give a list such as 1,8,64.");
}
