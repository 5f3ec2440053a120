using System.Globalization;
using System.Text;

namespace Starling.Rounds.Evaluation;

/// <summary>
/// personal.csv and personal_clients.npz: what <c>evaluation.personalised</c> measured on each client's own test samples.
/// </summary>
internal static class PersonalFiles
{
    private static readonly string[] _summaries = ["mean", "weighted", "worst_decile", "std"];

    /// <summary>The numbers that an evaluated round adds to its row of <see cref="EvaluationFile"/>, shape (4 M).</summary>
    public static double[] Row(PersonalResults results) =>
        [.. results.Personal.Accuracies, .. results.Personal.Losses, .. results.Common.Accuracies, .. results.Common.Losses];

    /// <summary>Writes both files.</summary>
    /// <param name="folder">The run directory.</param>
    /// <param name="setup">The experiment.</param>
    /// <param name="rounds">The evaluated rounds, 1-based, each with its numbers. They are read once for each array.</param>
    public static void Write(RunFolder folder, RunSetup setup, IEnumerable<(int Round, double[] Numbers)> rounds)
    {
        var clients = PersonalEvaluation.ClientsOf(setup);
        var (samples, hasClasses) = (Array.ConvertAll(clients, setup.Data.ClientTests!.Partition.Count), setup.Experiment.HasAccuracy);
        (string Name, bool IsShare)[] values =
            [("personal_accuracy", true), ("personal_loss", false), ("global_accuracy", true), ("global_loss", false)];
        using (var npz = new NpzWriter(folder.In("personal_clients.npz")))
        {
            int[] evaluated = [.. rounds.Select(row => row.Round)];
            npz.Add<int>("rounds", [evaluated.Length], evaluated);
            npz.Add<int>("client", [clients.Length], clients);
            npz.Add<int>("test_samples", [clients.Length], samples);
            foreach (var (index, (name, isShare)) in values.Index().Where(value => hasClasses || !value.Item.IsShare))
            {
                using var array = npz.Begin<double>(name, [evaluated.Length, clients.Length]);
                foreach (var row in rounds)
                    array.Write(Part(row.Numbers, index));
                array.Complete();
            }

            npz.Complete();
        }

        var text = new StringBuilder("round,clients");
        foreach (var (name, _) in values)
            text.Append(string.Concat(_summaries.Select(summary => $",{name}_{summary}")));
        foreach (var (round, numbers) in rounds)
        {
            text.Append(CultureInfo.InvariantCulture, $"\n{round},{clients.Length}");
            foreach (var (index, (_, isShare)) in values.Index())
            {
                foreach (var number in Summaries(Part(numbers, index), samples, isShare))
                    text.Append(',').Append(isShare && !hasClasses ? "" : number.ToString("R", CultureInfo.InvariantCulture));
            }
        }

        AtomicFile.Write(folder.In("personal.csv"), text.Append('\n').ToString());

        double[] Part(double[] numbers, int index) => numbers[(index * clients.Length)..((index + 1) * clients.Length)];
    }

    /// <summary>Mean over clients, mean weighted by test samples, mean of the worst tenth, standard deviation over clients.</summary>
    internal static double[] Summaries(double[] values, int[] samples, bool isShare) =>
    [
        values.Average(),
        values.Zip(samples, (value, count) => value * count).Sum() / samples.Sum(),
        ClientResults.WorstDecile(values, isShare),
        ClientResults.Deviation(values),
    ];
}
