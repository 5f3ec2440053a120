using static TorchSharp.torch;

namespace Starling.Training.TorchModules;

/// <summary>
/// Protects a user's code from the fault that <see cref="NumberOperations"/> avoids in Starling's. If a garbage collection happens during
/// an operation such as <c>x + y</c>, libtorch may read a freed Scalar, and then fails or computes with a wrong number.
/// </summary>
internal static class GuardedPass
{
    private const int MaxAttempts = 4;

    /// <summary>Repeats a pass until no collection has happened during it, or two attempts agree.</summary>
    /// <param name="pass">A pure function. All of its tensors except the result are disposed.</param>
    public static Tensor Run(Func<Tensor> pass)
    {
        Tensor? previous = null;
        for (var attempt = 1; ; attempt++)
        {
            using var scope = NewDisposeScope();
            var collections = GC.CollectionCount(0);
            Tensor result;
            try
            {
                result = pass();
            }
            catch (StarlingException) when (ShouldRepeat(attempt, collections))
            {
                continue;
            }

            if (!ShouldRepeat(attempt, collections) || (previous is not null && ModuleCheck.AreSame(previous, result)))
                return result.alias().MoveToOuterDisposeScope();
            previous = result.detach().MoveToOuterDisposeScope();
        }
    }

    private static bool ShouldRepeat(int attempt, int collections) => attempt < MaxAttempts && GC.CollectionCount(0) != collections;
}
