namespace Starling.Simulation.Tests.Extending;

/// <summary>Synthetic 2D data: one Gaussian blob per class, with the centres on a circle of radius 3.</summary>
public static class BlobsSource
{
    /// <summary>The catalogue entry: name, description and options.</summary>
    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "blobs",
        "2D points, with one Gaussian blob per class.",
        [
            Option.Count("samples", 1000, "Samples, including the test set."), Option.Count("classes", 4, "Number of classes.", min: 2),
            SourceOptions.TestFraction, .. SourceOptions.Dealt,
        ],
        (o, task) => Load(o.Integer("samples"), o.Integer("classes"), task.Key.Stream(Purpose.Synthetic)));

    private static SourceData Load(int samples, int classes, RandomStream random)
    {
        var (points, labels) = (new float[2 * samples], new int[samples]);
        for (var i = 0; i < samples; i++)
        {
            labels[i] = i % classes;
            var (sin, cos) = PortableMath.SinCos(2 * Math.PI * labels[i] / classes);
            points[2 * i] = (float)((3 * cos) + random.NextNormal());
            points[(2 * i) + 1] = (float)((3 * sin) + random.NextNormal());
        }

        return new(Dataset.OfFloats(points, features: 2, labels, classes));
    }
}
