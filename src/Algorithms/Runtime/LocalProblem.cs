using System.Diagnostics;

namespace Starling.Algorithms.Runtime;

/// <summary>A client's problem as its algorithm sees it: on the samples of the round, with moved inputs, of the shared part.</summary>
internal static class LocalProblem
{
    /// <summary>The problem of a call.</summary>
    /// <param name="f">That of all samples as they are, and of the whole model.</param>
    /// <param name="state">The client's state.</param>
    /// <param name="received">The vector of the server's message that section compression applies to; null: it has none.</param>
    /// <param name="isOpen">Whether the runtime has opened it, and not the algorithm, which may send a piece of the model in it.</param>
    /// <param name="ctx">The call.</param>
    public static IObjective Of(IObjective f, object state, Packet? received, bool isOpen, LocalContext ctx)
    {
        var parts = ctx.Problem.Parts;
        if (ctx.Options.Lessons is { } curriculum)
        {
            var x = received?.Value ?? throw new UnreachableException("The message to clients has no model.");
            f = curriculum.Select(f, parts?.Whole(x, (state as IKeptPersonal)?.Personal) ?? x, ctx);
        }

        if (ctx.Options.Perturbation is { } how)
            f = new Adversarial(f, how, ctx.Key.Stream(Purpose.Perturbation));
        return PartedObjective.Of(f, state, ctx, parts is { ReceivesModel: true } && isOpen ? received?.Value : null);
    }

    /// <summary>The model in the server's message: what section compression applies to. Null where it has none.</summary>
    public static Packet? ModelIn<TDown>(Codec<TDown> codec, TDown down)
        where TDown : class
    {
        Packet? model = null;
        codec.Replace(down, leaf =>
        {
            model = leaf as Packet ?? model;
            return leaf;
        });
        return model;
    }
}
