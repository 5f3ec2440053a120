using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Starling.Experiments;

/// <summary>Manifests are serialised by reflection, which file-based apps turn off because they default to PublishAot.</summary>
internal static class JsonReflection
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "The serialiser reads the switch once, before its first use.")]
    internal static void Enable() => AppContext.SetSwitch("System.Text.Json.JsonSerializer.IsReflectionEnabledByDefault", true);
}
