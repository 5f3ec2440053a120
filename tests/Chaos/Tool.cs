using System.ComponentModel;

namespace Starling.Chaos;

/// <summary>Programs of the system.</summary>
internal static class Tool
{
    /// <summary>Runs one to its end.</summary>
    /// <returns>Whether it is there and succeeded.</returns>
    public static bool Succeeds(string program, params string[] arguments)
    {
        try
        {
            return TestProcess.Run(new(program, arguments)).Code == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
