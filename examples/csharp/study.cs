#:package Starling@0.6.0
#:package libtorch-cpu-$(NETCoreSdkPortableRuntimeIdentifier)@2.10.0
using Starling;
using Starling.Experiments;
using static TorchSharp.torch;

var catalogue = Catalogue.BuiltIn.AddModel("net", task =>
    nn.Sequential(nn.Flatten(), nn.Linear(64, 32), nn.ReLU(), nn.Linear(32, task.Outputs)));

var rows = await catalogue.StudyAsync(["gossip.yaml"], seeds: 5, vary: new()
{
    ["algorithm.name"] = ["dfedavg", "dfedsam"],
    ["topology.kind"] = ["ring", "complete"],
    ["data.partition.alpha"] = [0.1, 1],
});
foreach (var row in rows)
    Console.WriteLine($"{row.Arm} {row.Setting["topology.kind"]} {row.Setting["data.partition.alpha"]} {row.Result:P1} {row.Verdict}");
