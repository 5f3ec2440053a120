namespace Starling.Algorithms.Contracts;

/// <summary>
/// The blocks of the parameter vector z = (x, y, u) of a bilevel problem: the upper-level variables x, the lower-level variables y, and the
/// adjoint u. The adjoint has the same length as y and accounts for how y depends on x.
/// </summary>
/// <param name="P">Length of x.</param>
/// <param name="Q">Length of y, and also of u. It is 0 for a single-level problem, where z = x.</param>
internal readonly record struct LevelBlocks(int P, int Q)
{
    /// <summary>The prefix that turns the name of a tensor of y into the name of the matching tensor of u.</summary>
    public const string Adjoint = "adjoint.";

    /// <summary>Returns the blocks of a model.</summary>
    public static LevelBlocks From(ParameterLayout layout)
    {
        var q = layout.Slots.Where(slot => slot.Name.StartsWith(Adjoint, StringComparison.Ordinal)).Sum(slot => slot.Length);
        return new(layout.Dim - (2 * q), q);
    }

    /// <summary>Returns block x, shape (p), as a view of z.</summary>
    public Vector X(Vector z) => z.Slice(0, P);

    /// <summary>Returns block y, shape (q), as a view of z.</summary>
    public Vector Y(Vector z) => z.Slice(P, Q);

    /// <summary>Returns block u, shape (q), as a view of z.</summary>
    public Vector U(Vector z) => z.Slice(P + Q, Q);
}
