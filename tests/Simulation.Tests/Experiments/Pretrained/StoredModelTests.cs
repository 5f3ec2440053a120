using System.IO.Compression;

namespace Starling.Simulation.Tests.Experiments.Pretrained;

/// <summary><c>model.init</c> compares, or takes over, what the stored parameters depend on.</summary>
public sealed class StoredModelTests : IDisposable
{
    private const string Text = "the quick brown fox jumps over the lazy dog\n", Fewer = "the lazy fox\n";
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("model.npz")]
    [InlineData("model.safetensors")]
    public void AFileAwayFromItsRun_GivesTheDataItsColumnOrderAndNormalisation(string name)
    {
        var first = Run(Table("age,dose"));
        File.Copy(Path.Combine(first.Directory, name), _folder["copy"]);
        var init = $"model.init={{ path: {_folder["copy"]} }}";

        var same = ExperimentSetup.Load(Table("age,dose", init));
        Assert.Empty(InitNotes(same));
        Assert.Contains("  normalise: true\n", same.File.Text);
        Assert.DoesNotContain("columns", same.File.Text);
        Assert.Equal(Inputs(first.Setup!), Inputs(ExperimentSetup.Load(Table("dose,age", init))));
        Assert.Equal(Inputs(first.Setup!), Inputs(ExperimentSetup.Load(Table("dose,id,age", init, "data.normalise=null"))));
        Assert.Equal(first.Setup!.Data.Normalisation!.Section, ExperimentSetup.Load(Shifted(init)).Data.Normalisation!.Section);
    }

    [Fact]
    public void ARunThatTookThemOver_IsVerifiedWithoutTheFirstRun_AndIsTheSameOnAServer()
    {
        var first = Run(Table("age,dose"));
        var experiment = Table("dose,age", From(first), "data.normalise=null");
        var second = Run(experiment);
        var sent = new ResolvedFile(InputAlignment.ForServer(experiment));
        sent.CopyInputs(_folder["served/inputs"], null);
        var unaligned = new ResolvedFile(experiment).Text;
        TempFolder.Delete(first.Directory);

        var stored = ExperimentSetup.Load(ExperimentFile.LoadStored(Path.Combine(second.Directory, "experiment.yaml"), null));
        Assert.Equal(second.Setup!.File.Hash, stored.File.Hash);
        Assert.Equal(Inputs(first.Setup!), Inputs(stored));
        var served = ExperimentFile.ParseStored(sent.Text, _folder["served"], RunStart.Read(new(second.Directory)), Catalogue.BuiltIn);
        Assert.Equal(Inputs(stored), Inputs(ExperimentSetup.Load(served)));
        Refuses("their order differs", ExperimentFile.ParseSubmitted(unaligned, _folder["served"], Catalogue.BuiltIn));
    }

    [Fact]
    public void ARunOfAnEarlierVersion_IsDescribedByItsDirectory()
    {
        var first = Run(Table("age,dose"));
        var model = Path.Combine(first.Directory, "model.npz");
        using (var archive = ZipFile.Open(model, ZipArchiveMode.Update))
            archive.Comment = "";
        File.Copy(model, _folder["alone.npz"]);

        var next = ExperimentSetup.Load(Table("dose,age", From(first), "data.normalise=null"));
        Assert.Equal(Inputs(first.Setup!), Inputs(next));
        Assert.Contains("an earlier version wrote this file", InitNotes(next).Last());
        Notes("does not record how the model was trained", Table("age,dose", $"model.init={{ path: {_folder["alone.npz"]} }}"));
    }

    [Theory]
    [InlineData("model.npz")]
    [InlineData("model.safetensors")]
    public void AGptThatAnEarlierVersionStored_LoadsWithANote_AndKeepsItsHeads(string name)
    {
        var run = Assert.Single(Directory.GetDirectories(SourceTree.Path("tests/stored/f680bdb3/complete/gpt")));
        var (file, init) = (Path.Combine(run, "experiment.yaml"), $"model.init={{ path: {name} }}");

        Notes("an earlier version wrote this file", ExperimentFile.Load(file, [init]));
        Refuses("trained with model.heads: 2. With 4", ExperimentFile.Load(file, [init, "model.heads=4"]));
    }

    [Fact]
    public void WhatMayBeIntended_GetsANote_AndWhatCannotBe_IsRejected()
    {
        var init = From(Run(Table("age,dose")));

        Refuses("the dataset lacks 'dose', and the model lacks 'amount'", Table("age,amount", init));
        Notes("with data.label: label, but this run has id", Table("age,dose,id", init, "data.label=id", "data.columns=[age, dose]"));
        Notes("differ from those of this run", Table("age,dose", init, "data.normalise={ mean: [0, 0], deviation: [1, 1] }"));
        Refuses("the dataset lacks 'age', and the model lacks 'id'", Table("dose,id", init));
        Refuses("their order differs", Table("age,dose", init, "data.columns=[dose, age]"));
        Refuses("their order differs", Table("dose,age", init, "data.normalise={ mean: [0, 0], deviation: [1, 1] }"));
        Notes("trained without data.normalise", Table("age,dose", From(Run(Table("age,dose", "data.normalise=false")))));
    }

    [Fact]
    public void FeaturesThatAreAlreadyStandardised_AreNotNormalisedTwice()
    {
        var experiment = Table("age,dose", From(Run(Table("age,dose"))), "data.normalise=null");
        File.WriteAllText(_folder["data.csv"], "age,dose,label\n" + string.Concat(Enumerable.Repeat("-1,1,0\n1,-1,1\n", 10)));

        Assert.Null(ExperimentSetup.Load(experiment).Data.Normalisation);
        Notes("was trained on normalised features", experiment);
    }

    [Fact]
    public void OtherLayers_WithAsManyParameters_AreRejected()
    {
        string[] mlp = ["model.kind=mlp", "model.bias=false"];
        var init = From(Run(Table("age,dose", [.. mlp, "model.hidden=[3, 5]"])));

        Refuses("model.hidden: [3, 5]. With [5, 3]", Table("age,dose", [.. mlp, "model.hidden=[5, 3]", init]));
    }

    [Fact]
    public void AGpt_KeepsItsHeadsAndItsVocabulary()
    {
        var first = Run(Gpt(Text));
        var (init, second) = (From(first), Run(Gpt(Fewer, From(first))));
        var stored = ExperimentSetup.Load(ExperimentFile.LoadStored(Path.Combine(second.Directory, "experiment.yaml"), null));

        Assert.Equal(first.Setup!.Data.ClassNames, stored.Data.ClassNames);
        Assert.Equal("the ", string.Concat(Inputs(stored).Take(4).Select(token => stored.Data.ClassNames![(int)token])));
        Refuses("trained with model.heads: 2. With 4", Gpt(Text, init, "model.heads=4"));
        Refuses("trained with data.tokens: character, not byte", Gpt(Text, init, "data.tokens=byte"));
        Refuses("vocabulary lacks '!'. Remove these characters", Gpt(Fewer + "!", init));
    }

    [Fact]
    public void ACheckpointOfNanoGpt_NamesItsHeads()
    {
        // pickle.dumps({"model_args": {"n_head": 2}}, 2), without the memo.
        byte[] pickle = [0x80, 2, .. "}X\n\0\0\0model_args}X"u8, 6, .. "\0\0\0n_headK"u8, 2, .. "ss."u8];
        using (var archive = ZipFile.Open(_folder["ckpt.pt"], ZipArchiveMode.Create))
        using (var entry = archive.CreateEntry("ckpt/data.pkl", CompressionLevel.NoCompression).Open())
            entry.Write(pickle);
        var experiment = Gpt(Text, "model.heads=4");
        var stored = StoredModel.From(experiment with { Model = experiment.Model with { Init = new(null, _folder["ckpt.pt"]) } })!;
        var check = new StoredModelCheck(stored, ExperimentSetup.Load(experiment).Description!, experiment);

        Assert.Contains("trained with model.heads: 2. With 4", Assert.Throws<InputException>(() => check.CheckModel()).Message);
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(100_000, 2)]
    public void ADescription_IsNoArray(int length, int entries)
    {
        using (var writer = new NpzWriter(_folder["a.npz"]))
        {
            writer.Add<float>("params", [1], [1]);
            writer.Describe(new string('x', length));
            writer.Complete();
        }

        using var npz = NpzReader.OpenOnly(_folder["a.npz"], FileFormat.Parameters);
        using var archive = ZipFile.OpenRead(_folder["a.npz"]);
        Assert.Equal((length, entries), (npz.ReadDescription().Length, archive.Entries.Count));
    }

    private static string From(Recorder run) => $"model.init={{ run: {run.Directory} }}";

    private static Recorder Run(Experiment experiment)
    {
        var run = new Recorder();
        run.Run(experiment);
        return run;
    }

    private static float[] Inputs(RunSetup setup)
    {
        var (train, inputs) = (setup.Data.Train, new float[setup.Data.Train.Count * setup.Data.Train.Features]);
        train.Gather([.. Enumerable.Range(0, train.Count)], inputs);
        return inputs;
    }

    private static IEnumerable<string> InitNotes(RunSetup setup) =>
        setup.Notes.Where(note => note.Contains("model.init", StringComparison.Ordinal));

    private static void Notes(string text, Experiment experiment) =>
        Assert.Contains(InitNotes(ExperimentSetup.Load(experiment)), note => note.Contains(text, StringComparison.Ordinal));

    private static void Refuses(string text, Experiment experiment) =>
        Assert.Contains(text, Assert.Throws<InputException>(() => ExperimentSetup.Load(experiment)).Message);

    private Experiment Shifted(string init)
    {
        var experiment = Table("age,dose", init);
        File.WriteAllText(_folder["data.csv"], "age,dose,label\n" + string.Concat(Enumerable.Repeat("80,1,0\n90,2,1\n", 10)));
        return experiment;
    }

    private Experiment Table(string columns, params string[] sets)
    {
        var rows = Enumerable.Range(0, 20).Select(i => string.Concat(columns.Split(',').Select(
            name => name switch { "age" => $"{40 + i},", "id" => $"{i / 10},", _ => $"{100 + (i * 7 % 5)}," })) + $"{i % 2}\n");
        File.WriteAllText(_folder["data.csv"], $"{columns},label\n{string.Concat(rows)}");
        return Parse("{ source: csv, path: data.csv, clients: 2, normalise: true }", "{ kind: linear }", sets);
    }

    private Experiment Gpt(string text, params string[] sets)
    {
        File.WriteAllText(_folder["text.txt"], string.Concat(Enumerable.Repeat(text, 8)));
        return Parse("{ source: text, path: text.txt, context: 4, clients: 2 }", "{ kind: gpt, layers: 1, heads: 2, width: 8 }", sets);
    }

    private Experiment Parse(string data, string model, string[] sets) => ExperimentFile.Parse(
        $$"""
        rounds: 1
        data: {{data}}
        model: {{model}}
        local: { steps: 1, batch_size: 2, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        output: { directory: runs }
        """,
        _folder["stored.yaml"],
        sets);
}
