namespace Starling.Experiments;

/// <summary>A TorchScript file is a program, so it needs the same consent as a plug-in.</summary>
internal static class StoredCode
{
    /// <summary>Returns the full path of an experiment's TorchScript module, or null if it has none.</summary>
    public static string? FindModule(Experiment experiment) =>
        experiment.BuiltIn.Model == TorchScriptModel.Kind.Name ? experiment.Model.Options.Text("path") : null;
}
