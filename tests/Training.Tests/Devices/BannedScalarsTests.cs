using System.Reflection;
using System.Text.RegularExpressions;
using TorchSharp;
using Tensor = TorchSharp.torch.Tensor;

namespace Starling.Training.Tests.Devices;

/// <summary>No code of Starling.Training calls what makes a temporary Scalar, in whichever depth of TorchSharp.</summary>
public sealed partial class BannedScalarsTests
{
    private static readonly HashSet<MethodBase> _temporary = CallGraph.Reaching(
        [
            .. typeof(Scalar).GetMethods().Where(method => method.Name == "op_Implicit"),
            .. typeof(ScalarExtensionMethods).GetMethods().Where(method => method.Name.EndsWith("Scalar", StringComparison.Ordinal)),
        ],
        CallGraph.Of(typeof(torch).Assembly));

    [Fact]
    public void OnlyNumberOperations_MakeScalars()
    {
        var found = CallGraph.Of(typeof(NumberOperations).Assembly)
            .Where(call => _temporary.Contains(call.Callee)
                && !(call.Caller.DeclaringType == typeof(NumberOperations) && call.Callee.Name == "op_Implicit"));

        Assert.Empty(found.Select(call =>
            $"{call.Caller.DeclaringType}.{call.Caller.Name} calls {call.Callee}: add that to src/Training/BannedSymbols.txt"));
    }

    [Fact]
    public void NoCode_DrawsFromTorchsGenerator()
    {
        var found = CallGraph.Of(typeof(NumberOperations).Assembly)
            .Where(call => call.Callee.Module.Assembly == typeof(torch).Assembly && Drawing().IsMatch(call.Callee.Name))
            .Where(call => !(call.Caller.DeclaringType == typeof(TorchGenerator) && call.Callee.Name.StartsWith("manual_seed", StringComparison.Ordinal)));

        Assert.Empty(found.Select(call =>
            $"{call.Caller.DeclaringType}.{call.Caller.Name} calls {call.Callee}: draw from key.Stream(Purpose.…), and copy that"));
    }

    // TorchSharp's native side of these functions catches no exception.
    [Fact]
    public void NoCode_ReachesAFunctionWhoseErrorEndsTheProcess()
    {
        var calls = CallGraph.Of(typeof(torch).Assembly);
        var natives = calls.Select(call => call.Callee)
            .Where(method => method.Name is "THSAutograd_grad" or "THSTensor_matmul" or "THSTensor_cummax" or "THSTensor_cummin");
        var fatal = CallGraph.Reaching([.. natives], calls);

        Assert.Contains(typeof(torch.autograd).GetMethod("grad")!, fatal);
        Assert.DoesNotContain(CallGraph.Of(typeof(NumberOperations).Assembly), call => fatal.Contains(call.Callee));
    }

    [Fact]
    public void TheSearch_FindsWhatMakesATemporaryScalar_DirectlyAndThroughOthers()
    {
        Assert.Contains(typeof(Tensor).GetMethod("add_", [typeof(Tensor)])!, _temporary);
        Assert.Contains(typeof(Tensor).GetMethod("op_Addition", [typeof(Tensor), typeof(Tensor)])!, _temporary);
        Assert.DoesNotContain(typeof(Tensor).GetMethod("add_", [typeof(Tensor), typeof(Scalar)])!, _temporary);
        Assert.Contains(
            CallGraph.Of(typeof(NumberOperations).Assembly),
            call => call.Caller.Name == nameof(NumberOperations.Times) && _temporary.Contains(call.Callee));
    }

    [GeneratedRegex("^(manual_seed|seed|rand|normal|uniform|bernoulli|multinomial|poisson|exponential)")]
    private static partial Regex Drawing();
}
