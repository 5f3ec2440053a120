namespace Starling.Training.Data.Sources;

/// <summary>The cropped digits of SVHN: two files of MATLAB, each pixel p ÷ 255 with p = 0 … 255.</summary>
internal static class SvhnSource
{
    private const int Side = 32, Channels = 3, Classes = 10;

    public static Kind<SourceData, DataTask> Kind { get; } =
        new("svhn", "99,289 colour images of house number digits, 32x32 pixels.", SourceOptions.Dealt, (_, task) =>
        {
            var entry = DataCatalogue.Find("svhn");
            var folder = task.Store.Fetch(entry);
            return new(Load(Path.Combine(folder, entry.Files[0].Name)), Load(Path.Combine(folder, entry.Files[1].Name)));
        })
        { Traits = SourceOptions.Labelled };

    private static Dataset Load(string path)
    {
        var arrays = MatFile.Read(path);
        if (arrays.GetValueOrDefault("X") is not { Shape: [Side, Side, Channels, > 0 and var count], Data: var pixels }
            || arrays.GetValueOrDefault("y") is not { Data: var labels } || labels.Length != count
            || Array.Exists(labels, label => label is < 1 or > Classes))
        {
            throw new InputException(
                $"{path}: expected X with shape (32, 32, 3, n) and y with n labels from 1 to 10; download the original file.");
        }

        ImageAxes.TurnUpright(pixels, Side);

        // Label 10 is the digit 0.
        var image = new ImageShape(Channels, Side, Side);
        return Dataset.OfBytes(pixels, image.Size, 255, Array.ConvertAll(labels, label => label % Classes), Classes, image);
    }
}
