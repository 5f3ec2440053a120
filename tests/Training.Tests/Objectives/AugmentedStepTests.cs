namespace Starling.Training.Tests.Objectives;

/// <summary>Whatever computes a model, in a local step it sees the changed images, and else those that are stored.</summary>
public sealed class AugmentedStepTests
{
    private static readonly ImageShape _image = new(1, 16, 16);
    private static readonly int[] _rows = [3, 1, 5, 0];
    private static readonly SampleDraws _draws = new(new(7, Round: 4, Client: 1), First: 8);

    public static TheoryData<string, bool> Models => new() { { "linear", false }, { "lenet5", false }, { "linear", true }, { "lenet5", true } };

    [Theory]
    [MemberData(nameof(Models))]
    public void Gradients_AreThoseOfTheChangedImages(string model, bool byAutograd)
    {
        var random = new RandomKey(2).Stream(Purpose.Synthetic);
        var stored = Dataset.OfFloats([.. Enumerable.Range(0, 6 * 256).Select(_ => (float)random.NextNormal())], 256, [0, 1, 2, 0, 1, 2], 3, _image);
        var section = new Kind("augment", "", Augmentation.Key.Section!.Keys).Values(("flip", true), ("crop", 4));
        var augmented = stored.AugmentedBy(Augmentation.From(section, InputShape.Of(stored)));
        var seen = augmented.InStep(_rows, _draws).Subset([0, 1, 2, 3]);
        var (f, changed, plain) = (Of(augmented), Of(seen), Of(stored));
        var (step, all, same) = (new Batch(_rows, 0, 4) { Draws = _draws }, Batch.Full(4), new Batch(_rows, 0, 4));
        var x = Vector.Of(Initialiser.KaimingUniform(Make(stored), new RandomKey(3)));

        Assert.Equal(Gradient(changed, x, all), Gradient(f, x, step));
        Assert.Equal(Gradient(f, x, step), Gradient(f, x, step));
        Assert.Equal(Descended(changed, x, all), Descended(f, x, step));
        Assert.Equal(Clipped(changed, x, all), Clipped(f, x, step));
        Assert.Equal(changed.Loss(x, all), f.Loss(x, step));
        Assert.Equal(Gradient(plain, x, same), Gradient(f, x, same));
        Assert.NotEqual(Gradient(plain, x, same), Gradient(f, x, step));

        Architecture Make(Dataset data) => new ModelTask(InputShape.Of(data), LossKind.CrossEntropy, ComputeTarget.Host with { UsesAutograd = byAutograd })
            .Create(model == "linear" ? DenseModel.Linear : CnnModel.LeNet5, OptionValues.None);

        ClientObjective Of(Dataset data) =>
            new ClientObjective(Make(data), Make(data).CreateNetwork(), data).Of(Enumerable.Range(0, data.Count).ToArray());
    }

    private static float[] Gradient(ClientObjective f, Vector x, Batch batch)
    {
        var g = x.Empty();
        f.Gradient(x, batch, g);
        return g.ToArray();
    }

    private static float[] Descended(ClientObjective f, Vector x, Batch batch)
    {
        var y = x.Clone();
        f.Descend(y, batch, new(0.1f));
        return y.ToArray();
    }

    private static float[] Clipped(ClientObjective f, Vector x, Batch batch)
    {
        var sum = x.Empty();
        f.ClippedSum(x, batch, 0.1, sum);
        return sum.ToArray();
    }
}
