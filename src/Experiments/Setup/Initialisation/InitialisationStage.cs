using Starling.Algorithms.Vectors;

namespace Starling.Experiments.Setup.Initialisation;

/// <summary>The stage that draws the initial parameters, or reads them from the file of <c>model.init</c>.</summary>
/// <param name="Start">The parameters on the model's device, shape (d).</param>
/// <param name="Data">The data, with the notes on that file.</param>
internal sealed record InitialisationStage(Vector Start, ModelDescription Description, FederatedData Data)
{
    public static InitialisationStage Run(DataStage loaded, ModelStage model, ComputeTarget target)
    {
        var description = ModelDescription.From(model.Experiment, loaded.Data, model.Network);
        var comparison = loaded.Pretrained is { } stored ? new StoredModelCheck(stored, description, model.Experiment) : null;
        var (x0, data) = InitialParameters.Load(model.Experiment, model.Architecture, model.Parts, loaded.Data, comparison);
        return new((model.Architecture.Place ?? target.Place)(x0), description, data);
    }
}
