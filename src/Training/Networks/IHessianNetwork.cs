namespace Starling.Training.Networks;

/// <summary>A network with exact second derivatives. Differences of gradients would count the kinks of ReLU as curvature.</summary>
internal interface IHessianNetwork : INetwork
{
    /// <summary>Like <see cref="INetwork.EvaluateGradient"/>, but multiplies the Hessian by a direction, shape (d + b).</summary>
    /// <exception cref="StarlingException">An operator of the model has no second derivative.</exception>
    void MultiplyHessian(Vector x, float[] direction, Dataset data, ReadOnlySpan<int> rows, float[] into);
}
