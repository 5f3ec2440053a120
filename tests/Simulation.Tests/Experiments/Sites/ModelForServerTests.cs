namespace Starling.Simulation.Tests.Experiments.Sites;

/// <summary>A server takes models that only clients compute, and clients are told of them by their own name.</summary>
public sealed class ModelForServerTests : IDisposable
{
    private const string Data = "data={ source: external, features: 64, classes: 10, image: [1, 8, 8], external_clients: 2 }";

    private static readonly Catalogue _own = Catalogue.BuiltIn with
    {
        Models =
        [
            .. Catalogue.BuiltIn.Models,
            new("mine", "A linear model.", [Option.Count("width", 2, "Nothing.")], (_, task) => task.Create(DenseModel.Linear, OptionValues.None)),
        ],
    };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void AModelOfAProgram_IsTheSameToItsClients()
    {
        var experiment = Digits.Of("scaffold", Data) with { Catalogue = _own };
        experiment = experiment with { Model = new("mine", true, "cross_entropy", new("kaiming_uniform", null), null, new(("width", 3))) };
        var own = ExperimentSetup.Load(experiment, ComputeTarget.Host);

        var served = Served(experiment);
        var text = ExternalConfiguration.Write(served);
        var client = SiteSetup.Load(text, served.Problem.X0.ToArray(), Samples(), ComputeTarget.Host, _own);

        Assert.True(ModelForServer.MayBeUnknown(experiment));
        Assert.Equal(own.Problem.X0.ToArray(), served.Problem.X0.ToArray());
        Assert.Equal(own.Architecture.Layout.Slots.Select(Text), served.Architecture.Layout.Slots.Select(Text));
        Assert.Equal(("mine", 3), (client.Experiment.Model.Kind, client.Experiment.Model.Options.Integer("width")));
        Assert.Equal(ExternalConfiguration.Write(own), text);
        Assert.Contains(
            "join with the plug-in", Assert.Throws<InputException>(() => SiteSetup.Load(text, [], Samples())).Faults[^1], StringComparison.Ordinal);
    }

    [PyTorchFact]
    public void AModuleOfTorchScript_IsInAFileOfTheClients()
    {
        PyTorch.Run(_folder.Path, "torch.jit.script(nn.Sequential(nn.Flatten(), nn.Linear(64, 10))).save('net.pt')");
        var experiment = Digits.Of("fedavg", Data, $"model={{ kind: torchscript, path: {_folder["net.pt"]} }}");
        var served = Served(experiment);
        var text = ExternalConfiguration.Write(served);
        ExternalSetup Join(string? file) => SiteSetup.Load(
            text, served.Problem.X0.ToArray(), Samples(), ComputeTarget.Host, ClientCatalogue.Create(Catalogue.BuiltIn, file));

        Assert.DoesNotContain("net.pt", text);
        Assert.Equal(served.Kernels, Join(_folder["net.pt"]).Kernels);
        Assert.Contains("pass your copy with --model FILE", Assert.Throws<InputException>(() => Join(null)).Message);
    }

    [Fact]
    public void Adapters_BeginAsTheyDoWithoutAServer()
    {
        var experiment = Digits.Of("flexlora", Data);

        Assert.Equal(ExperimentSetup.Load(experiment).Start.ToArray(), Served(experiment).Start.ToArray());
    }

    [Theory]
    [InlineData("  kind: linear\nrounds: 9\n", "is not a valid section of an experiment file")]
    [InlineData("", "is not a valid section of an experiment file")]
    [InlineData(null, "the code of this external model is not available here")]
    public void AFileThatTellsClientsNothing_IsRefused(string? section, string fault)
    {
        SafeTensorsWriter.Write(
            _folder["a.safetensors"], [new("w", [2], new float[2])], section is null ? [] : [(ExternalModel.Section, section)]);
        var experiment = Digits.Of("fedavg", Data, $"model={{ kind: external, path: {_folder["a.safetensors"]} }}");

        var failure = Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment).Architecture.CreateNetwork().Load(Samples(), [0]));

        Assert.Contains(fault, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void SamplesOnTheServer_AreRefused() => Assert.Contains(
        "model.kind: external needs data that only external clients hold; use data.source: external",
        Sample.FaultOf($"model={{ kind: external, path: {_folder.Write("a.safetensors", "")} }}"),
        StringComparison.Ordinal);

    private static string Text(TensorSlot slot) => $"{slot.Name} {string.Join(' ', slot.Shape)}";

    private static Dataset Samples() => Dataset.OfFloats(new float[64], 64, [9], 10);

    // As a server reads what it is sent.
    private RunSetup Served(Experiment experiment)
    {
        var file = new ResolvedFile(ModelForServer.Write(experiment, _folder["shapes"]));
        file.CopyInputs(_folder["served/inputs"], output: null);
        return ExperimentSetup.Load(ExperimentFile.ParseSubmitted(file.Text, _folder["served"], Catalogue.BuiltIn), ComputeTarget.Host);
    }
}
