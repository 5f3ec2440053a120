namespace Starling.Training.Models;

/// <summary>The loss of one sample.</summary>
public enum LossKind
{
    /// <summary>−log softmax(z)[label].</summary>
    CrossEntropy,

    /// <summary>log(1 + exp(−b z)) with b = +1 for class 1 and −1 for class 0: logistic regression with one output.</summary>
    Logistic,

    /// <summary>½(z − target)², one output.</summary>
    HalfSquaredError,
}
