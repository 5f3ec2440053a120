namespace Starling.Server.Storage;

/// <summary>This silo cannot run an experiment's plug-in at present. The experiment waits until it can.</summary>
internal sealed class OtherProgramException(string message) : StarlingException(message)
{
    /// <summary>Returns the error for a silo that lacks an experiment's code, or may not import it.</summary>
    /// <param name="served">The silo's own plug-in, if any.</param>
    public static OtherProgramException ForMissingCode(Submission submission, ProgramSource? served)
    {
        if (submission.ProgramArchive is not null)
            return new("The experiment was submitted with its own code, which this server does not accept; restart it with --accept-code.");
        return new(
            $"The experiment needs the plug-in with SHA-256 {submission.Program}, but this server has {Describe(served)}; restart it with "
            + $"the matching plug-in: `starling serve {submission.ProgramName ?? served?.Name ?? "FILE"}`.");
    }

    /// <summary>Returns the error for a silo that was not started from the C# program that defines a component.</summary>
    public static OtherProgramException ForMissingAssemblies(IEnumerable<string> assemblies) => new(
        $"The experiment needs a component of {string.Join(" or ", assemblies.Order(StringComparer.Ordinal))} that this server lacks; "
        + "restart the server from the program that submitted it.");

    /// <summary>Names a server's plug-in, for the end of "this server has …".</summary>
    public static string Describe(ProgramSource? served) => served is null ? "none" : $"{served.Name} with SHA-256 {served.CodeHash}";
}
