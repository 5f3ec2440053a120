using System.Globalization;
using System.Text.Json;

namespace Starling.Python.Protocol;

/// <summary>Handles what a worker reports about the user's modules and files (recorded_imports.py, opened_files.py).</summary>
internal static class FileFindings
{
    /// <summary>Records the findings that came with one answer.</summary>
    /// <param name="imported">Receives the modules, or is null if they are not recorded.</param>
    public static void Record(JsonElement findings, ImportedFiles? imported, OpenedFiles opened)
    {
        foreach (var finding in findings.EnumerateArray().Select(PythonDefinition.Texts))
        {
            switch (finding)
            {
                case ["import", var name, var path, var content]:
                    imported?.Add(path, new(name, Convert.FromBase64String(content)));
                    break;
                case ["read", var name, var version, var phase]:
                    opened.AddRead(name, version, isImporting: phase == "import");
                    break;
                case ["read_large", var name, var path, var modified, var phase]:
                    opened.AddLarge(name, path, long.Parse(modified, CultureInfo.InvariantCulture), isImporting: phase == "import");
                    break;
                case ["wrote", var name]:
                    opened.AddWritten(name);
                    break;
                case ["has_written"]:
                    opened.HasWritten = true;
                    break;
                case ["search_path", .. var folders]:
                    imported?.SearchPath = folders;
                    break;
                default:
                    break;
            }
        }
    }
}
