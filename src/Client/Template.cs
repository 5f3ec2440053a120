namespace Starling.Client;

/// <summary>The files of folder Templates, which the tool carries.</summary>
internal static class Template
{
    public static string Read(string name) => typeof(Template).Assembly.ReadText(name);
}
