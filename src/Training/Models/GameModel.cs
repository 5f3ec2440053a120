namespace Starling.Training.Models;

/// <summary>
/// A game, or any other affine operator: a sample is F_j(z) = M_j z + q_j, and their mean stands where other models have a gradient. Its
/// zero is the solution. For min_x max_y f it is (∇_x f, −∇_y f).
/// </summary>
internal static class GameModel
{
    public static ModelKind Kind { get; } = new(
        "game", "A min-max problem or other game, given as an affine operator F(z) = Mz + q that is used in place of the gradient. "
            + "Training solves F(z) = 0. Each sample consists of the d rows of M and the vector q.",
        [], (_, task) => Create(task))
    {
        HasOwnLoss = true,
        // It returns an operator value instead of a gradient.
        Traits = [Trait.LossValues.RuledOut("has none"), Trait.Regularisation.RuledOut("has none").Or("include the term in the data")],
        Validate = v => v.Forbid(
            "this needs loss values, but a game model has none; remove it", "evaluation.per_client", "evaluation.personalised"),
    };

    private static Architecture Create(ModelTask task)
    {
        var features = task.Input.Features;
        var d = (int)Math.Sqrt(features);
        if (d * (d + 1L) != features)
            throw new InputException($"model.kind: game needs d·(d + 1) features, but the dataset has {features}.");
        task.RequireBias("game");
        return new(new ParameterLayout().Add("z", d), Initialiser.Uniform([d]), "closed form", () => new GameNetwork(d));
    }
}
