namespace Starling.Server.Messaging;

/// <summary>Tells a silo that an experiment is complete or deleted. The grain key is the silo's address.</summary>
[Alias("starling.ICleanupGrain")]
internal interface ICleanupGrain : IGrainWithStringKey
{
    [Alias("Schedule")]
    [OneWay]
    Task Schedule(string experiment);
}
