using Orleans.Statistics;

namespace Starling.Server.Startup;

/// <summary>
/// Stands for Orleans' measure of a silo's load where nobody reads it: without other silos to choose from, and without the dashboard.
/// Orleans' own has a thread poll all counters of the runtime every second.
/// </summary>
internal sealed class NoLoad : IEnvironmentStatisticsProvider
{
    public EnvironmentStatistics GetEnvironmentStatistics() => default;
}
