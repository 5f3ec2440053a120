namespace Starling.Client.Doctor;

/// <summary>The rates of one kind of work. A rate is null if it was not measured.</summary>
/// <param name="Model">The model's type.</param>
/// <param name="Unit">steps/s or evaluated samples/s.</param>
/// <param name="OneLane">The GPU with one client at a time.</param>
/// <param name="BareLoop">A PyTorch loop without Starling, with pinned uploads.</param>
/// <param name="Cpu">The native kernels on all cores.</param>
internal sealed record SpeedRow(string Model, string Unit, double Gpu, double? OneLane, double? BareLoop, double Cpu)
{
    // Rates of single rounds differ by about this factor.
    private const double Noise = 1.1;

    /// <summary>Names the faster device, and says whether lanes gain.</summary>
    public string Conclude()
    {
        var faster = Gpu > Cpu ? "GPU" : "CPU";
        var ratio = Math.Max(Gpu / Cpu, Cpu / Gpu);
        var devices = $"{Model} trains faster on the {faster}, by a factor of {ratio:0.0}";
        return (Gpu / OneLane) switch
        {
            null => $"{devices}.",
            < Noise => $"{devices}, and several lanes gain nothing.",
            var gain => $"{devices}, and all lanes take {gain:0.0} times as many steps as one.",
        };
    }
}

/// <summary>What <c>doctor --device cuda</c> has measured.</summary>
/// <param name="Device">The card, the versions and the number of cores.</param>
/// <param name="Method">The sizes, and what is timed.</param>
/// <param name="Conclusions">One sentence for each model.</param>
internal sealed record SpeedTable(string Device, string Method, IReadOnlyList<SpeedRow> Rows, IReadOnlyList<string> Conclusions)
{
    public void Write(Terminal terminal)
    {
        var rows = Rows.Select(row => (string[])
            [$"{row.Model}, {row.Unit}", Format(row.Gpu), Format(row.OneLane), Format(row.BareLoop), Format(row.Cpu)]);
        Tables.Write(terminal, ["", "GPU", "one lane", "bare loop", "CPU"], rows);
        Tables.WriteNames(terminal, [("device", Device), ("method", Method)]);
        terminal.Out.Write('\n');
        foreach (var conclusion in Conclusions)
            terminal.Out.WriteProse(conclusion, indent: 0);
        terminal.Out.Write('\n');
    }

    private static string Format(double? rate) => rate switch
    {
        null => "–",
        < 100 => $"{rate:0.0}",
        _ => $"{rate:N0}",
    };
}
