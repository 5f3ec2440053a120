namespace Starling.Training.Devices;

/// <summary>The lanes in which a GPU trains several clients of a run at once. Each is a CUDA stream with a copy of the model.</summary>
internal interface IGpuLanes
{
    /// <summary>The most lanes of a GPU.</summary>
    const int Most = 16;

    /// <summary>The most lanes of <c>parallelism: auto</c>, and of a silo.</summary>
    const int Default = 8;

    /// <summary>How many lanes fit in the GPU's memory, from 1 to <see cref="Most"/>. No result depends on it.</summary>
    int Limit { get; }

    LaneGuard Guard { get; }

    /// <summary>Frees the memory of the idle lanes. Later work creates new ones.</summary>
    void Release();
}

/// <summary>The GPU has run out of memory, and the run's vectors are lost. If it is loaded again, it has half as many lanes.</summary>
internal sealed class TooManyLanesException() : StarlingException(
    "The GPU ran out of memory, because it trained several clients at once. Set parallelism: 1 in the run's experiment.yaml.");
