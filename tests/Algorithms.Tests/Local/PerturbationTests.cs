namespace Starling.Algorithms.Tests.Local;

public sealed class PerturbationTests
{
    private const double Radius = 0.3;

    private static readonly float[] _x = [0.5f, 0.1f, 0.9f, 0.4f, 0f, 1f];

    [Theory]
    [InlineData("linf", 1)]
    [InlineData("linf", 8)]
    [InlineData("l2", 1)]
    [InlineData("l2", 8)]
    public void Inputs_StayWithinTheRadiusAndTheBounds(string norm, int steps)
    {
        var moved = Move(norm, steps, ("lower", 0.0), ("upper", 1.0), ("random_start", true));

        Assert.NotEqual(_x, moved);
        Assert.All(moved, value => Assert.InRange(value, 0, 1));
        Assert.All(moved.Zip(_x, (a, b) => (double)a - b).Chunk(3), way =>
            Assert.InRange(norm == "l2" ? Math.Sqrt(way.Sum(part => part * part)) : way.Max(Math.Abs), 0, Radius * (1 + 1e-6)));
    }

    [Fact]
    public void OneStep_GoesAlongTheSigns_AndNowhereWithoutAGradient() =>
        Assert.Equal([0.8f, 0.1f, 0.6f, 0.7f, 0f, 0.7f], Move("linf", 1), (a, b) => Math.Abs(a - b) < 1e-6);

    [Fact]
    public void OfNormalisedInputs_DistancesAndBoundsAreThoseBefore()
    {
        var normalisation = new OptionValues(("mean", new ValueList<double>([0.5])), ("deviation", new ValueList<double>([0.25])));
        var inputs = Array.ConvertAll(_x, value => (value - 0.5f) / 0.25f);
        Of("linf", 3, ("lower", 0.0), ("upper", 1.0)).Move(_x.ToArray(), 2, null, Gradient);
        new Perturbation("k", Section("linf", 3, ("lower", 0.0), ("upper", 1.0)), normalisation).Move(inputs, 2, null, Gradient);

        Assert.Equal(Move("linf", 3, ("lower", 0.0), ("upper", 1.0)), inputs.Select(value => (value * 0.25f) + 0.5f), (a, b) => Math.Abs(a - b) < 1e-6);
    }

    [Fact]
    public void ABallOfSeveralDeviations_IsRefused()
    {
        var normalisation = new OptionValues(("mean", new ValueList<double>([0, 0])), ("deviation", new ValueList<double>([1, 2])));

        Assert.StartsWith(
            "local.adversarial.norm: data.normalise scales each feature differently",
            Assert.Throws<InputException>(() => new Perturbation("local.adversarial", Section("l2", 1), normalisation)).Message);
    }

    private static float[] Move(string norm, int steps, params (string, object?)[] more)
    {
        var inputs = _x.ToArray();
        Of(norm, steps, more).Move(inputs, 2, new RandomKey(1).Stream(Purpose.Perturbation), Gradient);
        return inputs;
    }

    private static Perturbation Of(string norm, int steps, params (string, object?)[] more) => new("k", Section(norm, steps, more), null);

    private static OptionValues Section(string norm, int steps, params (string Name, object? Value)[] more) => new(
    [
        ("norm", norm), ("radius", Radius), ("steps", steps), ("step", null),
        .. ((string[])["random_start", "lower", "upper"]).Select(name => (name, more.FirstOrDefault(pair => pair.Name == name).Value)),
    ]);

    private static void Gradient(Span<float> into) => new float[] { 2, 0, -3, 0.5f, 0, -1 }.CopyTo(into);
}
