namespace Starling.Server.Grains;

/// <summary>The training threads of all devices of this silo. A client is always assigned to the same device.</summary>
internal sealed class DeviceTrainers : IDisposable
{
    private readonly Trainers[] _devices;

    /// <summary>Starts the threads: one per core on the CPU, one on a GPU.</summary>
    /// <param name="devices">cpu, cuda or cuda:N, separated by commas.</param>
    /// <exception cref="InputException">One of the devices does not exist on this machine.</exception>
    public DeviceTrainers(string devices) => _devices =
    [
        .. devices.Split(',', StringSplitOptions.TrimEntries).Select(ComputeTarget.Of)
            .Select(target => new Trainers(target, target.UsesTensors ? 1 : Environment.ProcessorCount)),
    ];

    /// <summary>The first device, which also performs aggregation.</summary>
    public Trainers First => _devices[0];

    /// <summary>Number of clients that are trained concurrently.</summary>
    public int Threads => _devices.Sum(device => device.Threads);

    public bool AreAlive => Array.TrueForAll(_devices, device => device.AreAlive);

    public Trainers Of(int client) => _devices[client % _devices.Length];

    public void Dispose()
    {
        foreach (var device in _devices)
            device.Dispose();
    }
}
