namespace Starling.Python.Networks;

/// <summary>The initial values and the devices of a model that workers compute.</summary>
internal static class ModuleSetup
{
    /// <summary>Completes a model with what its results depend on, and with the place of its vectors.</summary>
    /// <exception cref="InputException">One of its GPUs cannot be used.</exception>
    public static Architecture OnDevices(this PythonProgram program, PythonModel model, Architecture architecture) => architecture with
    {
        Dependencies = program.Signature + DescribeGpus(program, model)
            + DescribePrecision(program, model, architecture.Layout.Dim - model.BufferDim),
        Place = model.KeepsVectorsOnGpu ? values => program.Gpus.Place(model, values) : null,
        GpuBytes = model.KeepsVectorsOnGpu ? program.Gpus.ReadBytes(model.Gpus[0]) : null,
        CheckSaved = (x, data) => new PythonNetwork(program, model, x.Length - model.BufferDim).CheckSaved(x, data),
        GpuIdleShare = model.Gpus.Count > 0 ? model.Load.IdleShare : null,
    };

    /// <summary>Returns the initialisers of a module, which draws all of its tensors at once.</summary>
    public static InitialValues[] Start(PythonProgram program, PythonModel model, ParameterLayout layout) =>
        Start(model, layout, work => program.Checked(process =>
        {
            work(process);
            return true;
        }, model.IsTask ? model : null));

    /// <summary>The same, with a function that lends the worker.</summary>
    public static InitialValues[] Start(PythonModel model, ParameterLayout layout, Action<Action<PythonProcess>> lend)
    {
        var (start, dim) = (new float[layout.Dim], layout.Dim - model.BufferDim);
        return [.. layout.Slots.Select((slot, i) => (InitialValues)((random, tensor) =>
        {
            if (i == 0)
            {
                var seed = PythonComponent.DrawSeed(random);
                lend(process =>
                {
                    process.Prepare(model, dim, vectors: 2, others: 0);
                    if (model.Form == ModelForm.Client)
                        process.Ask(WorkerCall.WriteClientStart(model));
                    else
                        process.Ask(WorkerCall.WriteStart(model, seed));
                    process.Read(0, start.AsSpan(0, dim));
                    process.Read(process.Buffers, start.AsSpan(dim));
                });
            }

            start.AsSpan(slot.Offset, slot.Length).CopyTo(tensor);
        }))];
    }

    // Norms and inner products are summed in another order on a GPU.
    private static string DescribeGpus(PythonProgram program, PythonModel model)
    {
        if (model.Gpus.Count == 0)
            return "";
        var checksums = model.KeepsVectorsOnGpu ? ", with checksums 2" : "";
        var vectors = model.KeepsVectorsOnGpu ? ", with vectors" : "";
        return $"; cuda {program.Gpus.Describe(model.Gpus)}{checksums}{vectors}";
    }

    // The plug-in may set flags while it creates the model.
    private static string DescribePrecision(PythonProgram program, PythonModel model, int dim) =>
        model.Precision is null ? "" : program.Checked(process =>
        {
            process.Prepare(model, dim, vectors: 2, others: 0);
            return $"; {process.Ask(WorkerCall.DescribePrecision()).GetString()}";
        }, model);
}
