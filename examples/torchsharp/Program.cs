using Starling;
using Starling.Experiments;
using Starling.Training.Data;
using Starling.Training.Models;
using TorchSharp;

var catalogue = Catalogue.BuiltIn.AddModel("net", task => new Net(task.Input.Image!.Value, task.Outputs));

// With arguments, this program is Starling's command line.
if (args.Length > 0)
    return await StarlingTool.RunAsync(args, _ => catalogue);

foreach (var file in new[] { "fedavg.yaml", "dfedsam.yaml" })
{
    var run = Runner.Load(file, catalogue: catalogue).Run();

    using var trained = new Net(new ImageShape(1, 8, 8), classes: 10);
    trained.LoadWeights(Path.Combine(run.Folder, "model.safetensors"));
    trained.eval();
    var digit = trained.call(DrawSeven()).argmax().item<long>();
    Console.WriteLine($"{file}: test accuracy {run.Rounds[^1].TestAccuracy:F2}, predicted digit {digit}");
}

return 0;

// As in the training data, pixels range from 0 to 1.
static torch.Tensor DrawSeven()
{
    string[] rows =
    [
        "..#####.",
        ".....##.",
        ".....#..",
        "..#####.",
        "..####..",
        "...##...",
        "...#....",
        "..##....",
    ];
    var pixels = string.Concat(rows).Select(pixel => pixel == '#' ? 1f : 0f).ToArray();
    return torch.tensor(pixels).view(1, 1, 8, 8);
}
