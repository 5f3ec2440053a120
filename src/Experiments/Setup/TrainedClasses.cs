using System.Text.Json;

namespace Starling.Experiments.Setup;

/// <summary>
/// Compares the classes that the model of <c>model.init</c> was trained for with those of the data: its outputs follow one another as the
/// names of the classes do, so that one class more or less gives others their places.
/// </summary>
internal static class TrainedClasses
{
    private const int Shown = 5;

    /// <summary>Refuses a model that was trained for other classes.</summary>
    /// <returns>What a person should know; null: nothing.</returns>
    /// <exception cref="InputException">The classes differ.</exception>
    public static string? Check(Experiment experiment, FederatedData data)
    {
        if (experiment.Model.Init.Path is not { } path || !experiment.Model.HasClasses || Of(path) is not { Count: > 0 } trained)
            return null;
        if (data.ClassNames is not { } found)
        {
            return $"{path}: the model was trained on the classes {List(trained)}, in this order, but this dataset has numeric labels; "
                + "check that they match.";
        }

        if (trained.SequenceEqual(found))
            return null;
        string[] lacking = [.. trained.Except(found)], added = [.. found.Except(trained)];
        experiment.LaterRules.Refuse(
            $"model.init: {path}: the model was trained on different classes: "
            + (lacking.Length + added.Length == 0 ? "their order differs"
                : string.Join(", and ", ((string[])[
                    lacking.Length == 0 ? "" : $"the dataset lacks {List(lacking)}",
                    added.Length == 0 ? "" : $"the model lacks {List(added)}"]).Where(part => part.Length > 0)))
            + ". Its outputs would be assigned to the wrong classes; use a dataset with the same classes. To train it on different classes "
            + "anyway, save its parameters without the class names: numpy.savez(\"start.npz\", "
            + "params=numpy.load(\"model.npz\")[\"params\"]).");
        return null;
    }

    // They are in the metadata of model.safetensors, and of a run's other files in the manifest beside them.
    private static IReadOnlyList<string>? Of(string path)
    {
        try
        {
            if (SafeTensorsReader.IsOne(path))
                return SafeTensorsReader.ReadMetadata(path, "classes") is { } text ? JsonSerializer.Deserialize<string[]>(text) : null;
            var manifest = new RunFolder(Path.GetDirectoryName(path)!).Manifest;
            return File.Exists(manifest) ? Manifest.Read(manifest).Classes : null;
        }
        catch (Exception e) when (e is InputException or JsonException)
        {
            // The file may be of others, who mean something else by the word; what is damaged is said when it is read.
            return null;
        }
    }

    private static string List(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(Shown).Select(name => $"'{name}'")) + (names.Count > Shown ? $", … ({names.Count} classes)" : "");
}
