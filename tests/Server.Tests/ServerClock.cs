using Microsoft.Extensions.DependencyInjection;

namespace Starling.Server.Tests;

/// <summary>
/// The clock by which a server measures its deadlines. While a test has stopped it, healthy clients may take any time. Timers still fire in
/// real time, so choose a short deadline: the server looks at the clock once per deadline.
/// </summary>
internal sealed class ServerClock : TimeProvider
{
    private readonly Lock _lock = new();
    private long _offset;
    private long? _stoppedAt;
    private IServiceProvider? _server;

    /// <summary>Makes this the server's clock. Orleans keeps the system's.</summary>
    public void AddToServices(IServiceCollection services)
    {
        services.AddKeyedSingleton(KeyedService.AnyKey, System);
        services.AddSingleton<TimeProvider>(server =>
        {
            _server = server;
            return this;
        });
    }

    public override long GetTimestamp()
    {
        lock (_lock)
            return (_stoppedAt ?? System.GetTimestamp()) + _offset;
    }

    /// <summary>Stops the clock until the result is disposed.</summary>
    public IDisposable Stop()
    {
        lock (_lock)
            _stoppedAt = System.GetTimestamp();
        return new Stopped(this);
    }

    /// <summary>Moves the clock forward. Clients lose their connections if this is more than their heartbeats' limit of 30 seconds.</summary>
    public void Advance(double seconds)
    {
        lock (_lock)
            _offset += (long)(seconds * TimestampFrequency);
    }

    /// <summary>
    /// Waits until all clients of a round but one have answered. This advances the stopped clock by two seconds, because a server reports
    /// no shorter wait.
    /// </summary>
    public async Task WaitUntilOnlyAwaited(string id, int client, bool isNode = false)
    {
        var grains = _server!.GetRequiredService<IGrainFactory>();
        await Wait.Until(async () => await grains.Participant(id, client, isNode).Awaited() is not null, $"client {client} is asked");
        Advance(seconds: 2);
        await Wait.Until(
            grains.GetGrain<IAggregatorGrain>(id).Waiting,
            text => text.Contains($" for client {client} (") && !text.Contains("), "),
            $"only client {client} is awaited");
    }

    private sealed class Stopped(ServerClock clock) : IDisposable
    {
        public void Dispose()
        {
            lock (clock._lock)
            {
                clock._offset = clock.GetTimestamp() - System.GetTimestamp();
                clock._stoppedAt = null;
            }
        }
    }
}
