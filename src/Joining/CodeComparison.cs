using System.Security.Cryptography;
using System.Text;
using Starling.Experiments.Inputs;

namespace Starling.Joining;

/// <summary>Compares a client's code with the server's. A difference is no error, because sites may load their data differently.</summary>
internal sealed class CodeComparison(JoinRequest request, Welcome welcome)
{
    /// <summary>Returns the value of <c>Ready.program_sha256</c>, and reports a difference.</summary>
    public string CompareProgram()
    {
        if (!PlugInCode.IsHash(welcome.ProgramSha256) || request.Catalogue.Program is not { } program)
            return "";
        if (program.CodeHash != welcome.ProgramSha256)
            ReportDifference($"{program.Name} has SHA-256 {program.CodeHash}, but the experiment's plug-in has {welcome.ProgramSha256}");
        return program.CodeHash;
    }

    /// <summary>Returns the value of <c>Ready.other_assembly_sha256</c>, and reports a difference.</summary>
    /// <param name="programHash">The result of <see cref="CompareProgram"/>.</param>
    public string CompareAssemblies(Experiments.Experiment experiment, string programHash)
    {
        var hasOtherProgram = programHash != "" && programHash != welcome.ProgramSha256;
        var own = UserAssemblies.ListVersions(experiment);
        if (hasOtherProgram || UserAssemblies.ListDiffering(own, welcome.Assemblies) is not [var first, ..] differing)
            return "";
        ReportDifference($"Its build of {RunInput.JoinLabels(differing)} differs");
        var version = own![first];
        return PlugInCode.IsHash(version) ? version : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(version)));
    }

    private void ReportDifference(string difference) =>
        request.Report($"note: client {request.Client} has other code than the server. {difference}. The run records this.");
}
