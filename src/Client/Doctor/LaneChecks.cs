using Starling.Training.Devices;

namespace Starling.Client.Doctor;

/// <summary>Checks that replays of CUDA graphs, and several lanes, give the bits of clients that train alone and without replays.</summary>
/// <param name="workspace">Has the images.</param>
/// <param name="device">cuda:N.</param>
internal sealed class LaneChecks(Workspace workspace, string device)
{
    private const string Text =
        $$"""
        rounds: 2
        data: { source: npz, path: {{Workspace.Images}}, clients: 8, partition: { kind: iid } }
        model: { kind: lenet5 }
        participation: { kind: full }
        local: { steps: 2, batch_size: 4, learning_rate: 0.1 }
        algorithm: { name: fedspeed }
        evaluation: { every: 0 }
        """;

    private string AloneHash => field ??= TrainAlone().ComputeHash();

    public Finding CheckReplays()
    {
        var setup = Load(lanes: 1);
        if (!Agrees(setup))
            return Finding.Failed("replays of CUDA graphs give other bits than eager steps");
        return setup.Architecture.Lanes!.Guard.Checked == LaneUse.Replays
            ? Finding.Ok("replays of CUDA graphs give the bits of eager steps")
            : Finding.Unavailable(string.Join(" ", RunFinding.ListTexts(setup.Experiment.PlugInRun!.Findings)));
    }

    public Finding CheckLanes()
    {
        var setup = Load(IGpuLanes.Default);
        var lanes = Math.Min(IGpuLanes.Default, setup.Architecture.Lanes!.Limit);
        return Agrees(setup)
            ? Finding.Ok($"{lanes} lanes give the bits of one")
            : Finding.Failed($"{lanes} lanes give other bits than one");
    }

    // The guard would hide a difference, by training alone from then on.
    private bool Agrees(RunSetup setup) =>
        workspace.Train(setup).ComputeHash() == AloneHash && !setup.Architecture.Lanes!.Guard.IsAlone;

    private TrainedModel TrainAlone()
    {
        var setup = Load(lanes: 1);
        setup.Architecture.Lanes!.Guard.StayAlone();
        return workspace.Train(setup);
    }

    private RunSetup Load(int lanes) => Workspace.Load(workspace.Parse($"parallelism: {lanes}\n{Text}", device));
}
