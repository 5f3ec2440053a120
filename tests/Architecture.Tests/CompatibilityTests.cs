using Mono.Cecil;
using Xunit;

namespace Starling.Architecture.Tests;

public sealed class CompatibilityTests
{
    private const string RunRules = "Starling.Algorithms.Compatibility.RunRules";

    [Fact]
    public void OnlyRunOrigins_DecidesWhichRulesARunHas() => Assert.Equal(
        [RunRules, "Starling.Experiments.Compatibility.RunOrigins"],
        Repository.Projects.SelectMany(ListTypesThatCreateRules).Distinct());

    private static string[] ListTypesThatCreateRules(string project)
    {
        using var module = ModuleDefinition.ReadModule(Repository.LocateAssembly(project));
        return
        [
            .. from type in module.GetTypes()
               from method in type.Methods.Where(method => method.HasBody)
               from instruction in method.Body.Instructions
               where instruction.Operand is MethodReference { Name: "With" or "Without" or ".ctor", DeclaringType.FullName: RunRules }
               select type.FullName.Split('/')[0],
        ];
    }
}
