namespace Starling.Client.Templates;

/// <summary>The other files of this folder, which the tool carries.</summary>
internal static class Template
{
    public static string Read(string name) => typeof(Template).Assembly.ReadText(name);
}
