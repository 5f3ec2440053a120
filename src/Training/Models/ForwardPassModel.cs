using static TorchSharp.torch;

namespace Starling.Training.Models;

/// <summary>A user's model that is a function of its parameters, and has no evaluation mode.</summary>
internal static class ForwardPassModel
{
    private const string RandomFault =
        "model: the forward pass draws random numbers, as dropout does. It also does so during evaluation, so the reported metrics would "
        + "not be those of the trained model. Define the model with TorchModule.CreateKind instead.";

    public static Architecture Create(ModelTask task, ParameterLayout layout, IReadOnlyList<InitialValues> initial, ForwardPass forward)
    {
        if (!IsRandom(task.Input, layout, RunForward))
            return task.ByTorch(layout, initial, device => TorchModel.From(layout, RunForward, device));
        task.Context.Reject(RandomFault);
        return task.ByTorch(layout, initial, device => TorchModel.From(layout, RunExclusively, device));

        Tensor RunExclusively(Tensor rows, IReadOnlyList<Tensor> parameters) =>
            TorchGenerator.RunExclusively(() => RunForward(rows, parameters));

        Tensor RunForward(Tensor rows, IReadOnlyList<Tensor> parameters) =>
            NativeAbort.RunStep("the forward pass", () => forward(rows, parameters));
    }

    private static bool IsRandom(InputShape input, ParameterLayout layout, ForwardPass forward)
    {
        if (Libtorch.Fault is not null)
            return false;
        TorchRuntime.Prepare();
        return NativeAbort.RunTrial(() => DrawsInTrial(input, layout, forward));
    }

    private static bool DrawsInTrial(InputShape input, ParameterLayout layout, ForwardPass forward)
    {
        using var scope = NewDisposeScope();
        try
        {
            Tensor[] parameters = [.. layout.Slots.Select(slot => zeros(slot.Shape.Select(size => (long)size).ToArray(), float32))];
            return TorchGenerator.RunTrial(() => forward(ModuleInputs.CreateTrialRows(input), parameters)).IsRandom;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The model may still work with real samples and parameters. If it does not, its first round reports why.
            return false;
        }
    }
}
