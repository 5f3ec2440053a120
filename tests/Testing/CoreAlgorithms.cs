using Xunit;

namespace Starling.Testing;

/// <summary>The six algorithms that the quick suite tests where the slow suite tests all.</summary>
public sealed class CoreAlgorithms : TheoryData<string>
{
    public CoreAlgorithms() => AddRange("fedavg", "fedau", "fedspeed", "dfedsam", "onebit_adam", "econtrol");
}
