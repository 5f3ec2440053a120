namespace Starling.Algorithms.Gossip;

/// <summary>The proximal step of l₁‖x‖₁, which makes parameters exactly 0.</summary>
internal static class Proximal
{
    /// <summary>Option <c>l1</c>.</summary>
    public static Option L1 => Option.NonNegative(
        "l1", 0, "Weight λ₁ of the L1 penalty ‖x‖₁. It is part of the objective but is not included in train_loss.");

    /// <summary>Soft thresholding: v_j − τ above τ, v_j + τ below −τ, else 0.</summary>
    /// <param name="v">Shape (d).</param>
    /// <param name="tau">τ, at least 0.</param>
    public static Vector Soft(Vector v, double tau)
    {
        if (tau == 0)
            return v;
        var zero = v.ZerosLike();
        return Vector.Max(v.Affine(1, -tau), zero) - Vector.Max(v.Affine(-1, -tau), zero);
    }
}
