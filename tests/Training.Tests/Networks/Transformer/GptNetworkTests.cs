using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Starling.Training.Tests.LinearAlgebra;

namespace Starling.Training.Tests.Networks.Transformer;

public sealed class GptNetworkTests
{
    private static readonly int[] _twelve = [.. Enumerable.Range(0, 12)];

    [Fact]
    public void ALaterToken_ChangesNoEarlierScore()
    {
        var gpt = new SmallGpt();
        float[] tokens = [.. gpt.Text[..gpt.Shape.Context]];
        var before = gpt.Network().Scores(gpt.X, tokens).ToArray();
        for (var place = tokens.Length - 1; place >= 0; place--)
        {
            tokens[place] = (tokens[place] + 1) % gpt.Shape.Vocabulary;
            Assert.Equal(place * gpt.Shape.Vocabulary, gpt.Network().Scores(gpt.X, tokens).CommonPrefixLength(before));
        }
    }

    [Fact]
    public void ABatchOfTwelve_IsTheMeanOfTwelveSingleOnes()
    {
        var gpt = new SmallGpt();
        var singles = Array.ConvertAll(_twelve, row => gpt.Gradient([row]));

        Assert.InRange(gpt.Gradient(_twelve).Select((g, j) => Math.Abs(g - singles.Average(single => single[j]))).Max(), 0, 1e-6);
        Assert.Equal(_twelve.Select(row => gpt.Results([row]).MeanLoss), gpt.Results(_twelve).Losses);
    }

    [Fact]
    public void Gradient_HasOneHash_AtEveryWidthOfVectors() => Assert.All(RowKernelsTests.Widths, kernels => Assert.Equal(
        "eef9885c239082a126cfb5ba56e40f42",
        Convert.ToHexStringLower(SHA256.HashData(MemoryMarshal.AsBytes<float>(new SmallGpt().Gradient(_twelve, kernels))))[..32]));

    [Fact]
    public void AnUntiedHead_ThatEqualsTheEmbedding_HasTheLossesOfATiedOne()
    {
        var (tied, untied) = (new SmallGpt(), new SmallGpt(tied: false));
        tied.X.AsSpan(0, untied.X.Length - tied.X.Length).CopyTo(untied.X.AsSpan(tied.X.Length));

        Assert.Equal(tied.Results(_twelve).Losses, untied.Results(_twelve).Losses);
    }

    [Fact]
    public void EqualScores_GuessTheFirstToken()
    {
        var gpt = new SmallGpt();
        Array.Clear(gpt.X);
        var results = gpt.Results([0]);

        Assert.Equal(Math.Log(gpt.Shape.Vocabulary), results.MeanLoss, 1e-12);
        Assert.Equal(gpt.Text[1..(gpt.Shape.Context + 1)].Average(token => token == 0 ? 1 : 0), results.Accuracy, 1e-12);
    }

    [Fact]
    public void AParameterThatIsNoNumber_EndsTheStep()
    {
        var gpt = new SmallGpt();
        gpt.X[gpt.X.Length / 2] = float.NaN;

        Assert.Throws<NotFiniteNumberException>(() => gpt.Gradient([0]));
    }

    [Fact]
    public void TheDefaultModel_HasItsSizeAndItsStart()
    {
        var model = new ModelTask(new(64, 65, null) { IsText = true }, LossKind.CrossEntropy, ComputeTarget.Host)
            .Create(GptModel.Kind, GptModel.Kind.Values());
        var x = Initialiser.KaimingUniform(model, new(1));

        Assert.Equal(809_856, x.Length);
        Assert.Equal(0.02, RootMeanSquare("wte.weight"), 5e-4);
        Assert.Equal(0.02 / Math.Sqrt(8), RootMeanSquare("h.3.mlp.c_proj.weight"), 1e-4);
        Assert.Equal((1, 0), (RootMeanSquare("ln_f.weight"), RootMeanSquare("h.0.attn.c_proj.bias")));

        double RootMeanSquare(string name)
        {
            var slot = model.Layout.Slots.Single(slot => slot.Name == $"transformer.{name}");
            return Math.Sqrt(x.Skip(slot.Offset).Take(slot.Length).Average(value => (double)value * value));
        }
    }
}
