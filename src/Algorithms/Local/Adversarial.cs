namespace Starling.Algorithms.Local;

/// <summary>
/// A client's problem whose gradients are those of inputs that are first moved against the parameters that they are asked at. Its losses
/// are those of the inputs as they are.
/// </summary>
/// <param name="f">The client's problem.</param>
/// <param name="how">How inputs are moved.</param>
/// <param name="random">The client's stream in this round, of which each gradient takes the next numbers.</param>
internal sealed class Adversarial(IObjective f, Perturbation how, RandomStream random) : IObjective
{
    public int Dim => f.Dim;

    public int SampleCount => f.SampleCount;

    public void Gradient(Vector x, Batch batch, Vector into) => f.Gradient(x, batch, how, random, into);

    public double Loss(Vector x, Batch batch) => f.Loss(x, batch);

    int[] IObjective.CountLabels(Batch batch) => f.CountLabels(batch);
}
