using System.Reflection;

namespace Starling.Runs.Formatting;

/// <summary>Reads the text files that are embedded in Starling's assemblies.</summary>
internal static class EmbeddedText
{
    public static string ReadText(this Assembly assembly, string name)
    {
        using var reader = new StreamReader(assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
