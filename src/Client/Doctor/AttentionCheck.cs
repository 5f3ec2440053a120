using Starling.Python.Definitions;
using Starling.Python.Protocol;

namespace Starling.Client.Doctor;

/// <summary>Trains a task with attention, dropout and a loader process twice. On a GPU, each of them has rules of its own.</summary>
/// <param name="workspace">Has the plug-in.</param>
internal sealed class AttentionCheck(Workspace workspace)
{
    /// <summary>The task, as a part of the plug-in of <see cref="PythonChecks"/>.</summary>
    /// <remarks>The sequences are long enough for fused attention to split its sums.</remarks>
    public const string Classes =
        $$"""
        WORKER = os.getpid()

        class Tokens(torch.utils.data.TensorDataset):
            def __getitem__(self, row):
                if os.getpid() != WORKER:
                    Path(__file__).with_name("{{LoaderMark}}").touch()
                x, y = super().__getitem__(row)
                return x.view(384, 8) + 0.1 * torch.randn(384, 8), y

        class Encoder(torch.nn.Module):
            def __init__(self):
                super().__init__()
                self.embed = torch.nn.Linear(8, 32)
                self.attend = torch.nn.MultiheadAttention(32, 1, dropout=0.1)
                self.head = torch.nn.Sequential(torch.nn.Dropout(0.1), torch.nn.Linear(32, 10))

            def forward(self, x):
                x = self.embed(x.transpose(0, 1))
                return self.head(self.attend(x, x, x, need_weights=False)[0].mean(0))

        class Attention(Images):
            def model(self):
                return Encoder()

            def data(self, train):
                return Tokens(*super().data(train)[:12])
        """;

    private const string LoaderMark = "read-by-loader";

    private const string Text =
        """
        rounds: 2
        data: { source: Attention, clients: 2, partition: { kind: iid } }
        model: { kind: Attention, cpu_backend: python }
        local: { steps: 3, batch_size: 2, learning_rate: 0.1 }
        algorithm: { name: fedavg }
        evaluation: { every: 0 }
        """;

    /// <summary>What the plug-in's workers must use.</summary>
    public static LoaderCount Loaders { get; } = new(1, IsForced: true);

    /// <summary>Returns what is wrong, or null.</summary>
    /// <param name="device">cpu or cuda:N.</param>
    /// <param name="catalogue">Has the task.</param>
    public string? FindFault(string device, Catalogue catalogue)
    {
        var setup = Workspace.Load(workspace.Parse(Text, device, catalogue));
        var first = workspace.Train(setup).ComputeHash();
        var second = workspace.Train(Workspace.Load(workspace.Parse(Text, device, catalogue))).ComputeHash();
        var notes = string.Concat(RunFindings.ListNotes(setup.Experiment).Select(note => $". {note.TrimEnd('.')}"));
        if (first != second)
            return $"two runs with attention and dropout give the hashes {first} and {second}{notes}";
        if (OperatingSystem.IsLinux() && !File.Exists(workspace.GetPath(LoaderMark)))
            return $"no loader process has read a sample{notes}";
        return null;
    }
}
