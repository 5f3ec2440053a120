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
        var check = loaded.Pretrained is { } stored ? new StoredModelCheck(stored, description, model.Experiment) : null;
        var pretrained = new PretrainedTensors(model.Architecture.Levels?.Model ?? model.Architecture, new(model.Experiment.Seed));
        check?.CheckData();
        var x0 = InitialParameters.Create(model.Experiment, model.Architecture, model.Parts, pretrained);
        check?.CheckModel(pretrained.HasNewHead);
        var data = loaded.Data
            .AddFindings(RunFinding.CreateAll(Severities.Note, Topics.Conversion, pretrained.Notes))
            .AddNotes(check?.Notes ?? []);
        return new((model.Architecture.Place ?? target.Place)(x0), description, data);
    }
}
