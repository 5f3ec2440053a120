using Starling.Client.Doctor;

namespace Starling.Client.Commands;

/// <summary><c>starling doctor</c>: checks the installation, or a GPU.</summary>
internal sealed class DoctorCommand(Terminal terminal, Catalogue catalogue)
{
    private readonly Option<string?> _device = new("--device")
    {
        Description = "Check this GPU instead of the CPU: cuda or cuda:N. The command fails if the GPU cannot be used.",
        HelpName = "DEVICE",
    };
    private readonly Option<bool> _json = JsonLines.Option();

    public Command Create() => new ExampleCommand(
        "doctor",
        "Check that this installation trains correctly on the CPU or a GPU. It needs no files and no network, and exits with 1 if a "
        + "check fails.",
        "starling doctor",
        "starling doctor --device cuda",
        "starling doctor --device cuda:1 --json")
    {
        _device, _json,
    }.Does((parsed, cancellation) => Task.Run(() => Execute(parsed, cancellation), cancellation));

    private int Execute(ParseResult parsed, CancellationToken cancellation)
    {
        var gpu = ParseGpu(parsed.GetValue(_device));
        var report = new DoctorReport(terminal, parsed.GetValue(_json), cancellation);
        using var workspace = new Workspace(catalogue, cancellation);
        var checks = new DoctorChecks(workspace, report);
        if (gpu is { } index)
            checks.RunOnGpu(index);
        else
            checks.RunOnCpu();
        return report.Finish();
    }

    private static int? ParseGpu(string? device) => device?.Split(':') switch
    {
        null or ["cpu"] => null,
        ["cuda"] => 0,
        ["cuda", var number] when int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var index) => index,
        _ => throw new InputException($"--device: expected cpu, cuda or one GPU such as cuda:1, got '{device}'."),
    };
}
