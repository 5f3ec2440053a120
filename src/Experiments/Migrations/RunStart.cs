namespace Starling.Experiments.Migrations;

/// <summary>What a manifest or a submission records about the build that started a run.</summary>
/// <param name="Version">The version of Starling, or <see cref="Releases.Unknown"/>.</param>
/// <param name="WorkerVersion">The version of its Python workers, or null if it recorded none.</param>
/// <param name="HasFloat32Metrics">Whether the metrics of an MLP are computed in float32.</param>
internal sealed record RunStart(string Version, int? WorkerVersion, bool HasFloat32Metrics)
{
    /// <summary>Reads the manifest of a run directory. A run that was killed at once may have none.</summary>
    /// <exception cref="InputException">The manifest is damaged.</exception>
    public static RunStart Read(RunFolder folder)
    {
        if (RunFolder.Lacks(folder.Manifest))
            return new(Releases.NewestWithCorrections, PlugInRun.NewestVersion, HasFloat32Metrics: false);
        var manifest = Manifest.Read(folder.Manifest);
        var hasWorkers = int.TryParse(
            manifest.Packages.GetValueOrDefault(PlugInSetup.WorkerPackage), CultureInfo.InvariantCulture, out var workers);
        return new(manifest.Version, hasWorkers ? workers : null, manifest.HasFloat32Metrics);
    }
}
