namespace Starling.Training.TorchModules;

/// <summary>Identifies everything apart from the module itself that can change a bit of a trial's result.</summary>
internal static class TrialConditions
{
    // They select the kernels of libtorch and oneDNN, which the kernel signature does not show.
    private static readonly string[] _variables = ["ATEN_CPU_CAPABILITY", "ONEDNN_MAX_CPU_ISA", "DNNL_MAX_CPU_ISA"];

    private static readonly Lazy<string> _processor = new(DescribeProcessor);

    /// <summary>Returns the value of <see cref="TrialHash.Conditions"/> in this process.</summary>
    public static string ComputeHash(ModuleDefinition definition)
    {
        var task = definition.Task;
        string?[] facts =
        [
            KernelSignature.Here(usesTorch: true, ComputeTarget.Host).ToString(),
            _processor.Value,
            .. _variables.Select(Environment.GetEnvironmentVariable),
            FormattableString.Invariant($"{task.Context.Seed} {task.Input.Features} {task.Input.Classes} {task.Input.Image}"),
        ];
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(string.Join('\n', facts)));
        hash.AppendData(MemoryMarshal.AsBytes<float>(definition.TaskLoss?.TrialRows));
        return Convert.ToHexStringLower(hash.GetHashAndReset());
    }

    private static string DescribeProcessor()
    {
        if (X86Base.IsSupported)
        {
            // Leaf 1 has the family and the model, and the three others have the brand name.
            const int FirstBrandLeaf = unchecked((int)0x80000002);
            var brand = Enumerable.Range(FirstBrandLeaf, 3).Select(leaf => X86Base.CpuId(leaf, 0));
            return $"{X86Base.CpuId(1, 0).Eax} {string.Concat(brand)}";
        }

        const string CpuInfo = "/proc/cpuinfo";
        if (File.Exists(CpuInfo))
            return string.Concat(File.ReadLines(CpuInfo).Where(line => line.StartsWith("CPU ", StringComparison.Ordinal)).Distinct());

        // Where the model is not known, only the same machine is certain to have it.
        return Environment.MachineName;
    }
}
