using Xunit;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Starling.Testing;

/// <summary>Decides what happens to a test whose tool is missing on this machine.</summary>
public static class Needs
{
    /// <summary>Set to 1 where every tool must be installed, as in CI: a test whose tool is missing then runs, and fails.</summary>
    public const string Variable = "STARLING_TEST_NO_SKIP";

    /// <summary>The reason to skip a test, or null if the test must run.</summary>
    /// <param name="isThere">Whether the tool is installed.</param>
    /// <param name="reason">What is missing, and how to install it.</param>
    public static string? Tool(bool isThere, string reason) =>
        isThere || Environment.GetEnvironmentVariable(Variable) == "1" ? null : reason;
}

/// <summary>Puts a test or a class of tests into the slow suite, <c>./starling test --slow</c>.</summary>
[TraitDiscoverer(SuiteDiscoverer.Name, SuiteDiscoverer.Assembly)]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SlowAttribute : Attribute, ITraitAttribute;

/// <summary>Marks test methods that take more than ten seconds with all their cases. <c>./starling test --long</c> runs them.</summary>
[TraitDiscoverer(SuiteDiscoverer.Name, SuiteDiscoverer.Assembly)]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class LongAttribute : Attribute, ITraitAttribute;

/// <summary>Marks the full form of a test, for <c>./starling test --exhaustive</c>. CI runs only its short form.</summary>
[TraitDiscoverer(SuiteDiscoverer.Name, SuiteDiscoverer.Assembly)]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ExhaustiveAttribute : Attribute, ITraitAttribute;

/// <summary>Marks tests of the quick suite that take seconds or start processes. <c>./starling test --fast</c> leaves them out.</summary>
[TraitDiscoverer(SuiteDiscoverer.Name, SuiteDiscoverer.Assembly)]
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class IntegrationAttribute : Attribute, ITraitAttribute;

/// <summary>A test of the slow suite that needs more than the .NET SDK.</summary>
[TraitDiscoverer(SuiteDiscoverer.Name, SuiteDiscoverer.Assembly)]
public abstract class ToolFactAttribute : FactAttribute, ITraitAttribute
{
    protected ToolFactAttribute(string? missing, bool onEveryPython = false) => (Skip, OnEveryPython) = (missing, onEveryPython);

    /// <summary>Whether the slow suite runs the test with both Pythons; see <see cref="TestPython"/>.</summary>
    public bool OnEveryPython { get; set; }
}

/// <summary>A test with data, of the slow suite, that needs more than the .NET SDK.</summary>
[TraitDiscoverer(SuiteDiscoverer.Name, SuiteDiscoverer.Assembly)]
public abstract class ToolTheoryAttribute : TheoryAttribute, ITraitAttribute
{
    protected ToolTheoryAttribute(string? missing, bool onEveryPython = false) => (Skip, OnEveryPython) = (missing, onEveryPython);

    /// <summary>Whether the slow suite runs the test with both Pythons; see <see cref="TestPython"/>.</summary>
    public bool OnEveryPython { get; set; }
}

/// <summary>Gives tests the categories by which tests/run.sh selects them.</summary>
public sealed class SuiteDiscoverer : ITraitDiscoverer
{
    internal const string Name = "Starling.Testing.SuiteDiscoverer";
    internal const string Assembly = "Starling.Testing";

    public IEnumerable<KeyValuePair<string, string>> GetTraits(IAttributeInfo traitAttribute) =>
        ((IReflectionAttributeInfo)traitAttribute).Attribute switch
        {
            IntegrationAttribute => [new("Category", "Integration")],
            LongAttribute => [new("Category", "Slow"), new("Category", "Long")],
            ExhaustiveAttribute => [new("Category", "Slow"), new("Category", "Exhaustive")],
            ToolFactAttribute { OnEveryPython: true } or ToolTheoryAttribute { OnEveryPython: true } =>
                [new("Category", "Slow"), new("Category", "Python")],
            _ => [new("Category", "Slow")],
        };
}
