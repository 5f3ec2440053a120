using System.Diagnostics;

namespace Starling.Algorithms.Runtime;

/// <summary>Applies the curriculum, adversarial training and <c>model.parts</c> to a client's objective.</summary>
internal static class LocalProblem
{
    /// <summary>Returns the objective that the algorithm sees in one call.</summary>
    /// <param name="f">The objective of the whole model on all of the client's samples.</param>
    /// <param name="received">The packet in the server's message, or null if there is none or the algorithm decodes it itself.</param>
    /// <param name="ctx">The call, with its slots loaded.</param>
    public static IObjective Create(IObjective f, Vector? received, LocalContext ctx)
    {
        var parts = ctx.Problem.Parts;
        if (ctx.Options.Lessons is { } curriculum)
        {
            var x = received ?? throw new UnreachableException("The message to clients has no model.");
            var whole = parts?.Whole(x, ctx.Personal?.V.ToArray()) ?? x;
            ctx.Buffers?.Layout.Write(ctx.Buffers.Values, whole);
            f = curriculum.Select(f, whole, ctx);
        }

        if (ctx.Options.Perturbation is { } how)
            f = new Adversarial(f, how, ctx.Key.Stream(Purpose.Perturbation));
        return PartedObjective.Wrap(f, ctx, parts is { ReceivesModel: true } ? received : null);
    }
}
