namespace Starling.Simulation.Tests.Rounds.Evaluation;

public sealed class PersonalEvaluationTests : IDisposable
{
    private const string Personalised = "evaluation={ personalised: true, client_test_fraction: 0.25, every: 2 }";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Summaries_AreThoseByHand()
    {
        double[] accuracies = [0.2, 0.5, 1, 0.5, .. Enumerable.Repeat(0.9, 7)];
        int[] samples = [10, 20, 30, 40, .. Enumerable.Repeat(1, 7)];

        var (mean, weighted, worst, deviation) = PersonalFiles.Summaries(accuracies, samples, isShare: true) is [var a, var b, var c, var d]
            ? (a, b, c, d)
            : default;
        Assert.Equal((2.2 + 6.3) / 11, mean, 1e-12);
        Assert.Equal((2 + 10 + 30 + 20 + 6.3) / 107, weighted, 1e-12);
        Assert.Equal((0.2 + 0.5) / 2, worst, 1e-12);                        // of eleven clients two
        Assert.Equal(Math.Sqrt(accuracies.Average(x => (x - mean) * (x - mean))), deviation, 1e-12);
        Assert.Equal(0.2, PersonalFiles.Summaries(accuracies[..10], samples[..10], isShare: true)[2]);
        Assert.Equal(1, PersonalFiles.Summaries(accuracies[..10], samples[..10], isShare: false)[2]);
        Assert.Equal(0, PersonalFiles.Summaries([0.3, 0.3], [1, 2], isShare: true)[3], 1e-12);
    }

    [Fact]
    public void Split_KeepsBothPartsOfEveryClient()
    {
        var whole = ClientPartition.FromOwners([0, 1, 1, 2, 2, 2, 2, 2, 2, 2], 3);
        var (training, tests) = whole.Split(0.4, new(9));

        Assert.Equal([0, 1, 2], Enumerable.Range(0, 3).Select(tests.Count));
        Assert.All(Enumerable.Range(0, 3), client => Assert.Equal(
            whole.Samples(client).ToArray(), training.Samples(client).ToArray().Concat(tests.Samples(client).ToArray()).Order()));
    }

    [Fact]
    public void WithoutModelsOfTheirOwn_ClientsHaveTheCommonOne_AndFineTuningGivesThemOne()
    {
        var plain = Run("fedavg", Personalised);
        var tuned = Run("fedavg", Personalised, "evaluation.fine_tune={ steps: 10, learning_rate: 0.1 }");

        Assert.Equal(Last(plain, "global_loss"), Last(plain, "personal_loss"));
        Assert.All(Last(tuned, "global_loss").Zip(Last(tuned, "personal_loss")), pair => Assert.True(pair.Second < pair.First));
        Assert.Equal(Last(plain, "global_loss"), Last(tuned, "global_loss"));
    }

    [Theory]
    [InlineData("pfedme")]
    [InlineData("ditto")]
    public void PersonalModels_AreWritten_AndBetterAtHome(string algorithm)
    {
        var run = Run(algorithm, Personalised, "rounds=20");
        using var npz = NpzReader.Open(Path.Combine(run, "personal.npz"));

        Assert.Equal([Digits.Clients, Digits.Dim], npz.Read<float>("theta").Shape);
        Assert.True(Last(run, "personal_loss").Average() < Last(run, "global_loss").Average());
        Assert.Equal(5 + 1, File.ReadLines(Path.Combine(Run(algorithm, Personalised, "rounds=10"), "personal.csv")).Count());
    }

    [Fact]
    public void DecentralisedNodes_AreMeasuredByTheirOwnModels() =>
        Assert.NotEqual(Last(Run("dfedavg", Personalised), "global_loss"), Last(Run("dfedavg", Personalised), "personal_loss"));

    // Test samples that the file brings are no part of the training.
    [Fact]
    public void TestSamplesOfTheData_ChangeNothingInTheTraining()
    {
        var path = Path.Combine(_folder.Path, "clients.npz");
        using (var npz = new NpzWriter(path))
        {
            for (var client = 0; client < 3; client++)
            {
                foreach (var (part, count) in new[] { ("", 8), ("test_", 3 + client) })
                {
                    npz.Add<float>($"client{client}_{part}X", [count, 2], [.. Enumerable.Range(0, 2 * count).Select(i => (i * 7 % 5) - 2f + client)]);
                    npz.Add<long>($"client{client}_{part}y", [count], [.. Enumerable.Range(0, count).Select(i => (long)(i % 2))]);
                }
            }

            npz.Complete();
        }

        string data = $"data={{ source: federated-npz, path: {path} }}", on = "evaluation.personalised=true";
        Assert.Equal(Hash(Run("fedavg", data)), Hash(Run("fedavg", data, on)));
        using var results = NpzReader.Open(Path.Combine(Run("fedavg", data, on), "personal_clients.npz"));
        Assert.Equal([3, 4, 5], results.ReadAsInt64("test_samples").Data);
        AssertRefused("evaluation.client_test_fraction: the dataset already has per-client test samples", data, Personalised);
    }

    private static void AssertRefused(string message, params string[] sets) => Assert.StartsWith(
        message, Assert.Throws<InputException>(() => ExperimentSetup.Load(Digits.Of("fedavg", sets))).Message);

    private static string Hash(string run) => Manifest.Read(Path.Combine(run, "manifest.json")).Hashes.Final!;

    private static double[] Last(string run, string array)
    {
        using var npz = NpzReader.Open(Path.Combine(run, "personal_clients.npz"));
        var values = npz.Read<double>(array);
        return values.Data[^(int)values.Shape[1]..];
    }

    private string Run(string algorithm, params string[] sets)
    {
        var recorder = new Recorder();
        recorder.Run(Digits.In(_folder.Path, algorithm, sets));
        return recorder.Directory;
    }
}
