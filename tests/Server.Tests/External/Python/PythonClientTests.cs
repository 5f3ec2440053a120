using System.Runtime.InteropServices;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Starling.Protos.V1;
using Xunit;

namespace Starling.Server.Tests.External.Python;

/// <summary>The client in Python computes what Starling computes, and takes part in its experiments.</summary>
public sealed class PythonClientTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Long]
    [PythonTheory(Timeout = 300_000)]
    [InlineData("fedavg")]
    [InlineData("fedau")]
    public async Task AHybridRun_IsAsAccurateAsOneWithSimulatedClientsAlone(string algorithm)
    {
        var simulated = HybridDigits.Of(algorithm, HybridDigits.Simulated);
        var expected = Digits.InProcess(simulated).Records[^1].TestAccuracy!.Value;
        var outsider = HybridDigits.Export(simulated, _folder.Path);
        await using var host = await FederationHost.Start(Folder("server"));
        HybridDigits.Submit(host, algorithm, _folder.Path);

        using var client = PythonClient.Join(host.Address, HybridDigits.Clients - 1, outsider, Folder("state"));
        var status = await host.End(HybridDigits.Id);

        Assert.Equal(ExperimentPhase.Complete, status.Phase);
        var commits = Enumerable.Range(1, HybridDigits.Rounds).Select(round => host.Store.Commit(HybridDigits.Id, round)!).ToArray();
        Assert.All(commits, commit => Assert.Empty(commit.Dropped));
        Assert.Contains(commits, commit => commit.MixedKernels);
        Assert.Equal(expected, commits[^1].Record.TestAccuracy!.Value, 0.01);
        Assert.True(expected > 0.95, $"{expected}");
        var (code, output, errors) = await client.End();
        Assert.True(code == 0, errors);
        Assert.Contains(status.FinalHash!, output);
    }

    // Never changed: tests/stored/COMMIT/python.
    [Long]
    [PythonTheory(Timeout = 300_000)]
    [InlineData("fb81eb63")]
    [InlineData("6918131")]
    public async Task AClientOfAnEarlierVersion_TakesPart(string version)
    {
        var outsider = HybridDigits.Export(HybridDigits.Of("fedau", HybridDigits.Simulated), _folder.Path);
        await using var host = await FederationHost.Start(Folder("server"));
        HybridDigits.Submit(host, "fedau", _folder.Path);

        using var client = PythonClient.JoinFrom(
            $"tests/stored/{version}/python", host.Address, HybridDigits.Clients - 1, outsider, Folder("state"));
        var status = await host.End(HybridDigits.Id);

        Assert.Equal(ExperimentPhase.Complete, status.Phase);
        Assert.All(Enumerable.Range(1, HybridDigits.Rounds), round => Assert.Empty(host.Store.Commit(HybridDigits.Id, round)!.Dropped));
        var (code, output, errors) = await client.End();
        Assert.True(code == 0, errors);
        Assert.Contains(status.FinalHash!, output);
    }

    // Full batches, so that its updates are those of a simulated client but for rounding. A wrong mask would make the sum random.
    [PythonTheory(Timeout = 120_000)]
    [InlineData("fedavg", "bits: 32", 1e-4)]
    [InlineData("fedau", "bits: 16, range: 0.25", 1e-3)]
    public async Task InSecureSums_ItTakesPartBesideStarlingsOwnClients(string algorithm, string grid, double tolerance)
    {
        var yaml = Digits.Of(algorithm, more: $"secure_aggregation: {{ max_samples: 1000, {grid} }}").Replace("batch_size: 16", "batch_size: full");
        var data = ExternalDigits.Export(yaml, _folder.Path);
        await using var host = await FederationHost.Start(Folder("server"));
        var id = host.Submit(ExternalDigits.Of(yaml));

        using var client = PythonClient.Join(host.Address, 2, data[2], Folder("state"), "--secure", "4");
        await Task.WhenAll(Enumerable.Range(0, data.Length).Except([2])
            .Select(own => new Joiner(new(host.Address, id, own, ExternalDigits.Read(data[own]), Folder("state"))).Run(default)));

        var (code, _, errors) = await client.End();
        var commits = Enumerable.Range(1, 4).Select(round => host.Store.Commit(id, round)!).ToArray();
        Assert.True(code == 0 && Array.TrueForAll(commits, commit => commit.Dropped.Count == 0), errors);
        Assert.Contains(commits, commit => commit.Participants.Contains(2));
        Assert.Equal(Digits.InProcess(yaml).Records[^1].TestLoss!.Value, commits[^1].Record.TestLoss!.Value, tolerance);
    }

    [PythonFact(Timeout = 60_000)]
    public async Task ItsEndOfASecureSum_GivesTheRecordedReplies_AndAnswersNoSecondList() => Assert.Equal("8 8", await PythonClient.Evaluate($$"""
        import json, numpy as np, masking
        round = json.load(open({{System.Text.Json.JsonSerializer.Serialize(SourceTree.Path("tests/golden/data/secure-rounds/full.json"))}}))
        s, same, refused = round["settings"], 0, 0
        terms = masking.Terms(s["experiment"], s["round"], s["attempt"], s["bits"], s["exponent"], bytes.fromhex(s["model"]))
        for c in (c for c in round["clients"] if c["gone"] in (None, "unmask")):
            drawn = iter([*map(c["secrets"].get, ("channel", "mask", "seed")), *c["coefficients"]["seed"], *c["coefficients"]["mask"]])
            masking._draw = lambda: int(next(drawn), 16)
            end = masking.SecureSum(terms, c["client"], 3, lambda: (np.array(c["integers"][:2], "<i8"), np.array(c["integers"][2:], "<i4")))
            replies = [end.answer(turn, bytes.fromhex(c["orders"][phase])).hex() for turn, phase in enumerate(("share", "mask", "unmask"))]
            same += [end.keys.hex(), *replies] == [c["keys"], c["shares"], c["masked"], c.get("unmask") or replies[2]]
            try:
                end.answer(2, b"")
            except masking.Refused:
                refused += end.is_over
        print(same, refused)
        """));

    [PythonTheory(Timeout = 120_000)]
    [InlineData("linear", 2)]
    [InlineData("mlp", 3)]
    [InlineData("cnn", 17)]
    [InlineData("linear", 2, ", normalise: { mean: [0.2], deviation: [0.3] }")]
    public async Task AnUpdate_IsThatOfStarlingsOwnClient(string model, int side, string data = "")
    {
        var experiment = new SmallExperiment(_folder.Path, "fedavg", model, side, data);
        var samples = experiment.Export();
        await using var server = await ScriptedServer.Start();
        using var client = PythonClient.Join(server.Address, 0, samples, Folder("state"));
        var stream = await server.Next();
        await stream.Greet(experiment.Configuration, experiment.Initial);

        var update = MemoryMarshal.Cast<byte, float>(await stream.Work(1, 2, 0, experiment.Initial)).ToArray();

        var expected = UpdateOfStarling(experiment, samples, round: 2);
        Assert.Equal(expected.Length, update.Length);
        var scale = expected.Max(Math.Abs);
        Assert.All(expected.Zip(update), pair => Assert.Equal(pair.First, pair.Second, 1e-4f * scale));
    }

    // Of nine pixels that are 1, a shift by one pixel leaves six or four; of two, a mirror image has the other one first.
    [PythonFact(Timeout = 60_000)]
    public async Task Images_AreMirroredAndShifted()
    {
        const string augmented = "import numpy as np, torch, training; see = lambda x, image, **changes: torch.unique(training.augmented("
            + "torch.tensor([x] * 99), image, {'flip': False, 'crop': 0, 'crop_share': 1} | changes, np.random.default_rng(1)), dim=0); ";

        Assert.Equal("[4.0, 6.0, 9.0]", (await PythonClient.Evaluate(
            augmented + "print(see([1.] * 9, [1, 3, 3], crop=1).sum(1).unique().tolist())")).Trim());
        Assert.Equal("[[1.0, 2.0], [2.0, 1.0]]", (await PythonClient.Evaluate(augmented + "print(see([1., 2.], [1, 1, 2], flip=True).tolist())")).Trim());
    }

    [PythonFact(Timeout = 60_000)]
    public async Task TheMessages_AreThoseOfTheProtocol()
    {
        var generated = await PythonClient.Evaluate(
            "import base64, federation_pb2; print(base64.b64encode(federation_pb2.DESCRIPTOR.serialized_pb).decode())");

        var messages = FileDescriptorProto.Parser.ParseFrom(ByteString.FromBase64(generated));
        var expected = FileDescriptorProto.Parser.ParseFrom(FederationReflection.Descriptor.SerializedData);
        (messages.Name, expected.Name) = ("", "");
        Assert.Equal(expected, messages);
    }

    private static float[] UpdateOfStarling(SmallExperiment experiment, string samples, int round)
    {
        var x0 = experiment.Setup.Problem.X0.ToArray();
        var own = ExternalSetup.ForClient(
            ExternalSetup.Read(experiment.Configuration, Catalogue.BuiltIn), x0, new(ExternalDigits.Read(samples)), client: null, ComputeTarget.Host);
        var runtime = (FederatedRuntime)own.Runtime;
        var (broadcast, _) = runtime.Broadcast(runtime.InitServer(), round, [0]);
        var reply = runtime.Local(null, broadcast, 0, own.Objective, CancellationToken.None);
        return MemoryMarshal.Cast<byte, float>(reply.Message.Bytes).ToArray();
    }

    private string Folder(string name) => Directory.CreateDirectory(Path.Combine(_folder.Path, name)).FullName;
}
