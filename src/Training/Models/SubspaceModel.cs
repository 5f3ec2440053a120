namespace Starling.Training.Models;

/// <summary>
/// Principal components: the samples are to lie near the subspace that k columns span. How far a sample is from it, ‖x − UUᵀx‖², is its
/// loss, and so its anomaly score.
/// </summary>
internal static class SubspaceModel
{
    public static ModelKind Kind { get; } = new(
        "subspace",
        "Principal component analysis: learns a matrix U whose columns span a subspace close to the samples, with the loss ‖x − UUᵀx‖².",
        [Option.Count("components", null, "Number of columns k of U, at most the number of features.") with { Example = "2" }],
        (o, task) => Create(o.Integer("components"), task))
    {
        HasOwnLoss = true,
    };

    private static Architecture Create(int components, ModelTask task)
    {
        task.RequireBias("subspace");
        var features = task.Input.Features;
        if (components > features)
        {
            throw new InputException(
                $"model.components: {components} components are too many for {features} features; use at most {features}.");
        }

        return new(
            new ParameterLayout().Add("components", features, components), [Initialiser.Normal], "closed form",
            () => new SubspaceNetwork(features, components));
    }
}
