#:package Starling.Joining@0.6.0
using Starling.Joining;
using Starling.Training.Data;

// 200 samples with two features each. The class says whether the first feature is the larger one.
var random = new Random(1);
float[] values = [.. Enumerable.Range(0, 400).Select(_ => random.NextSingle())];
int[] labels = [.. values.Chunk(2).Select(sample => sample[0] > sample[1] ? 1 : 0)];
var samples = Dataset.OfFloats(values, features: 2, labels, classes: 2);

var request = new JoinRequest(new Uri("http://127.0.0.1:5080"), Experiment: "", Client: 0, samples, StateFolder: "state");
var end = await new Joiner(request).Run(CancellationToken.None);
Console.WriteLine(end.Reason);
