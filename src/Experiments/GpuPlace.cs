namespace Starling.Experiments;

/// <summary>An entry of a study's <c>--gpus</c>. Its runs have their own workers, to which cuda:0 means its GPU.</summary>
/// <param name="Gpu">The index of the GPU among those that this process sees.</param>
/// <param name="RunsOnGpu">The number of entries with that GPU, including this one.</param>
/// <param name="Runs">The number of all entries.</param>
internal sealed record GpuPlace(int Gpu, int RunsOnGpu, int Runs);
