namespace Starling.Simulation.Tests.Rounds.Metrics;

/// <summary>Every column of <c>evaluation.metrics</c> and <c>evaluation.per_client</c>, and evaluation.npz, against NumPy.</summary>
public sealed class RequestedMetricsTests : IDisposable
{
    private const string Classes = "precision_macro,precision_weighted,recall_macro,recall_weighted,f1_macro,f1_weighted";
    private const string OfNodes = "mean_node_precision_macro,mean_node_precision_weighted,mean_node_recall_macro,mean_node_recall_weighted,"
        + "mean_node_f1_macro,mean_node_f1_weighted";

    private const string OfClients = "client_loss_worst_decile,client_loss_deviation";
    private const string Accuracies = ",client_accuracy_worst_decile,client_accuracy_deviation";
    private const string Arrays = "client client_accuracy client_loss confusion f1 precision recall rounds";

    // Digits; no sample has class 10 or a higher one, and most of the matrix is 0.
    private const string Digits =
        """
        import gzip
        table = np.loadtxt(gzip.open(digits), delimiter=',', skiprows=1)
        X, y = table[:700, :-1] / 16, table[:700, -1].astype('i8')
        """;

    // Few different samples, so that many have the same score.
    private const string TwoClasses = "X = np.stack([i % 7, i % 5], 1) / 7; y = (i * i % 11 > 4).astype('i8')";
    private const string Numbers = "X = np.stack([i % 7, i % 5], 1) / 7; y = X.sum(1) + np.sin(i)";
    private const string Constant = "X = np.stack([i % 7, i % 5], 1) / 7; y = np.ones(700)";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [NumPyTheory]
    [InlineData("fedavg", Digits, "precision, recall, f1", $"{Classes},{OfClients}{Accuracies}", Arrays)]
    [InlineData("dfedavg", Digits, "f1, recall, precision", $"{Classes},{OfClients}{Accuracies},{OfNodes}", Arrays)]
    [InlineData("fedavg", TwoClasses, "auc, precision, recall, f1", $"{Classes},auc,{OfClients}{Accuracies}", Arrays)]
    [InlineData("fedavg", Numbers, "rmse, mae, r2", $"rmse,mae,r2,{OfClients}", "client client_loss rounds")]
    [InlineData("dfedavg", Numbers, "rmse, mae, r2", $"rmse,mae,r2,{OfClients},mean_node_loss,mean_node_rmse,mean_node_mae,mean_node_r2", "client client_loss rounds")]
    [InlineData("fedavg", Constant, "rmse, mae, r2", $"rmse,mae,r2,{OfClients}", "client client_loss rounds")]
    public void EveryColumnAndArray_IsThatOfNumPy(string algorithm, string data, string metrics, string columns, string arrays)
    {
        NumPy.Run(_folder.Path, $"""
            digits, i = '{SourceTree.Root}/src/Training/Data/Resources/digits.csv.gz', np.arange(700)
            {data}
            np.savez('data.npz', X=X[:500].astype('f4'), y=y[:500], test_X=X[500:].astype('f4'), test_y=y[500:], client=i[:500] ** 2 * 12 // 250000)
            """);
        var recorder = new Recorder();
        recorder.Run(ExperimentFile.Parse(
            $$"""
            rounds: 5
            device: cpu
            data: { source: npz, path: data.npz, {{(data == Digits ? "classes: 30, " : "")}}partition: { kind: file, path: data.npz } }
            model: { kind: linear, loss: {{(columns.Contains("rmse", StringComparison.Ordinal) ? "half_squared_error" : "cross_entropy")}} }
            local: { steps: 2, batch_size: 8, learning_rate: 0.05 }
            algorithm: { name: {{algorithm}} }
            {{(algorithm == "dfedavg" ? "topology: { kind: ring }" : "")}}
            evaluation: { every: 2, metrics: [{{metrics}}], per_client: true }
            output: { trajectory: true }
            """,
            _folder["metrics.yaml"],
            ["output.directory=" + _folder.Path]));

        Assert.EndsWith($",state_hash,{columns},gradients", File.ReadLines(Path.Combine(recorder.Directory, "metrics.csv")).First());
        Assert.Equal($"[2, 4, 5] {arrays} True", NumPy.Run(recorder.Directory, Expected));
    }

    // Computes every column and array anew from the parameters after each round, and prints whether the largest difference is below 1e-12.
    private const string Expected =
        """
        import csv
        data, found = np.load('../../data.npz'), dict(np.load('evaluation.npz'))
        X, y, test_X, test_y, client = (data[name] for name in ['X', 'y', 'test_X', 'test_y', 'client'])
        classes = found['confusion'].shape[1] if 'confusion' in found else 0
        y, test_y = (y, test_y) if classes else (y.astype('f4').astype('f8'), test_y.astype('f4').astype('f8'))
        clients = range(client.max() + 1)

        def outputs(p, X):
            k = max(classes, 1)
            return (X[:, None].astype('f8') * p[:-k].reshape(k, -1)).sum(2) + p[-k:]

        def losses(z, y):
            return np.log(np.exp(z).sum(1)) - z[np.arange(len(y)), y] if classes else (z[:, 0] - y) ** 2 / 2

        def ratio(a, b):
            return a / b if b else 0.0

        def worst(values):
            return np.mean(sorted(values)[:-(-len(values) // 10)])

        def expected(nodes):
            p = nodes if nodes.ndim == 1 else nodes.astype('f8').mean(0).astype('f4')
            z, e = outputs(p, test_X), {}
            if classes:
                guess, each = z.argmax(1), range(classes)
                e['confusion'] = np.array([[((test_y == a) & (guess == b)).sum() for b in each] for a in each])
                hits, actual, guessed = e['confusion'].diagonal(), e['confusion'].sum(1), e['confusion'].sum(0)
                e['precision'] = np.array([ratio(hits[c], guessed[c]) for c in each])
                e['recall'] = np.array([ratio(hits[c], actual[c]) for c in each])
                e['f1'] = np.array([ratio(2 * a * b, a + b) for a, b in zip(e['precision'], e['recall'])])
                for name in ['precision', 'recall', 'f1']:
                    e[name + '_macro'], e[name + '_weighted'] = e[name][actual + guessed > 0].mean(), (e[name] * actual).sum() / len(test_y)
                s = z[:, 1] - z[:, 0]
                one, zero = s[test_y == 1][:, None], s[test_y == 0]
                e['auc'] = ((one > zero) + 0.5 * (one == zero)).mean()
            else:
                error, spread = z[:, 0] - test_y, ((test_y - test_y.mean()) ** 2).sum()
                e['rmse'], e['mae'], e['r2'] = (error ** 2).mean() ** 0.5, abs(error).mean(), 1 - (error ** 2).sum() / spread if spread else 0.0
            e['mean_node_loss'] = np.mean([losses(outputs(node, test_X), test_y).mean() for node in np.atleast_2d(nodes)])
            if nodes.ndim == 2:
                alone = [expected(node) for node in nodes]
                e.update({'mean_node_' + name: np.mean([node[name] for node in alone]) for name in e if np.ndim(e[name]) == 0})
            own = [(outputs(nodes if nodes.ndim == 1 else nodes[c], X[client == c]), y[client == c]) for c in clients]
            e['client_loss'] = np.array([losses(z, y).mean() for z, y in own])
            e['client_loss_worst_decile'], e['client_loss_deviation'] = -worst(-e['client_loss']), e['client_loss'].std()
            if classes:
                e['client_accuracy'] = np.array([(z.argmax(1) == y).mean() for z, y in own])
                e['client_accuracy_worst_decile'], e['client_accuracy_deviation'] = worst(e['client_accuracy']), e['client_accuracy'].std()
            return e

        difference = abs(found.pop('client') - clients).max()
        rounds, params, names = found.pop('rounds'), np.load('trajectory.npz')['params'], sorted(found)
        for row in csv.DictReader(open('metrics.csv')):
            extra = list(row.items())[13:-1]
            if int(row['round']) not in rounds:
                assert not any(value for _, value in extra)
                continue
            e = expected(params[int(row['round']) - 1])
            differences = [abs(float(value) - e[name]) for name, value in extra]
            differences += [abs(found[name][list(rounds).index(int(row['round']))] - e[name]).max() for name in names]
            difference = max([difference, *differences])
        print(rounds.tolist(), *sorted([*names, 'client', 'rounds']), difference < 1e-12 or difference)
        """;
}
