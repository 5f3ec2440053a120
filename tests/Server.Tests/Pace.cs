using System.Diagnostics.Metrics;

namespace Starling.Server.Tests;

/// <summary>Makes a server pause after each commit, so that a test can stop or cancel an experiment of some dozen small rounds.</summary>
internal sealed class Pace : IDisposable
{
    private readonly MeterListener _listener = new();

    public Pace(Instruments server)
    {
        _listener.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter == server.Meter && instrument.Name == "starling.rounds")
                listener.EnableMeasurementEvents(instrument);
        };
        _listener.SetMeasurementEventCallback<long>((_, _, _, _) => Thread.Sleep(3));
        _listener.Start();
    }

    public void Dispose() => _listener.Dispose();
}
