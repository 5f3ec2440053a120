namespace Starling.Training.Data.Sources;

/// <summary>
/// Arrays <c>client0_X</c> [n₀][features…], <c>client0_y</c> [n₀], <c>client1_X</c>, … and optional test arrays: <c>test_X</c>,
/// <c>test_y</c>, or <c>client0_test_X</c>, <c>client0_test_y</c>, … of any of the clients, which are taken together.
/// The number of classes is one more than the largest label of any client. Of every client there may be samples of an upper level, too:
/// <c>client0_upper_X</c>, <c>client0_upper_y</c>.
/// </summary>
internal sealed partial class FederatedNpzSource
{
    private readonly FileRules _rules;
    private readonly NpzReader _reader;

    private FederatedNpzSource(FileRules rules, NpzReader reader) => (_rules, _reader) = (rules, reader);

    public static Kind<SourceData, DataTask> Kind { get; } = new(
        "federated-npz",
        "An NPZ file that is already partitioned, with the arrays client0_X, client0_y, client1_X and so on.",
        [SourceOptions.File(FileFormat.FederatedNpz), .. SourceOptions.Shape],
        (o, task) => Load(FileRules.From(o, task)));

    private static SourceData Load(FileRules rules)
    {
        using var reader = NpzReader.Open(rules.Path, FileFormat.FederatedNpz);
        return new FederatedNpzSource(rules, reader).Read();
    }

    private SourceData Read()
    {
        var clients = Enumerable.Range(0, CountClients()).ToArray();
        HashSet<string> isRead = ["test_X", "test_y", .. clients.SelectMany(client => (string[])[
            X(client), Y(client), TestX(client), TestY(client), UpperX(client), UpperY(client)])];
        _reader.RequireOnly(FileFormat.FederatedNpz, isRead.Contains);
        // Labels of both levels are those of the same classes.
        var hasUpper = Array.Exists(clients, client => Has(UpperX(client), UpperY(client)));
        var train = Join(
        [
            .. clients.Select(client => (X(client), Y(client))),
            .. hasUpper ? clients.Select(client => (UpperX(client), UpperY(client))) : [],
        ]);
        (string, string)[] tests =
        [
            .. Has("test_X", "test_y") ? [("test_X", "test_y")] : Array.Empty<(string, string)>(),
            .. clients.Where(client => Has(TestX(client), TestY(client))).Select(client => (TestX(client), TestY(client))),
        ];
        if (tests is [("test_X", _), var (second, _), ..])
            throw new InputException(
                $"{_rules.Path}: the file contains both 'test_X' and '{second}'; keep either the shared test set or the "
                + "per-client test sets.");
        var test = tests.Length == 0 ? null : Join(tests);
        if (_rules is { Labels: LabelUse.Classes, Classes: null } && test?.Labels.Largest > train.Labels.Largest)
        {
            throw new InputException(
                $"{test.Labels.Where}: no client has label {test.Labels.Largest}; the classes are 0 to {train.Labels.Largest}. Change the "
                + "label, or set data.classes.");
        }

        var source = Labelling.Load(_rules, train, test) with
        {
            Owners = OwnersOf(clients, X),
            Clients = clients.Length,
            TestOwners = tests.Length == 0 || tests[0].Item1 == "test_X"
                ? null
                : OwnersOf(clients.Where(client => _reader.Contains(TestX(client))), TestX),
        };
        return hasUpper ? Divided(source, OwnersOf(clients, UpperX)) : source;
    }

    // The samples of the upper level are the last ones.
    private static SourceData Divided(SourceData source, int[] upper)
    {
        var lower = source.Owners!.Length;
        return source with
        {
            Samples = source.Samples.Subset([.. Enumerable.Range(0, lower)]),
            Upper = new(
                source.Samples.Subset([.. Enumerable.Range(lower, upper.Length)]), ClientPartition.FromOwners(upper, source.Clients)),
        };
    }

    private int[] OwnersOf(IEnumerable<int> clients, Func<int, string> features) =>
        [.. clients.SelectMany(client => Enumerable.Repeat(client, (int)Samples(features(client))))];

    private static string X(int client) => $"client{client}_X";

    private static string Y(int client) => $"client{client}_y";

    private static string TestX(int client) => $"client{client}_test_X";

    private static string TestY(int client) => $"client{client}_test_y";

    private static string UpperX(int client) => $"client{client}_upper_X";

    private static string UpperY(int client) => $"client{client}_upper_y";

    private bool Has(string features, string labels) => _reader.Contains(features) || _reader.Contains(labels);

    // Clients client0, client1, … up to the first that is missing, which must be the last.
    private int CountClients()
    {
        var count = 0;
        while (_reader.Contains(X(count)))
        {
            var header = _reader.Header(X(count));
            if (header.Shape.Length < 2 || header.Count == 0)
            {
                throw new InputException(
                    $"{_rules.Path}, array '{X(count)}': the shape is {header.ShapeText}, but it must be (samples, features) "
                    + "with both > 0.");
            }

            NpzArrays.RequireSameShape(_reader, _rules.Path, X(count++), X(0));
        }

        return count > 0 && _reader.Names.Count(name => ClientArray().IsMatch(name)) == count
            ? count
            : throw new InputException(
                $"{_rules.Path}: there is no array '{X(count)}'; clients must be numbered client0, client1, … without gaps.");
    }

    private StoredSamples Join((string X, string Y)[] parts)
    {
        long total = parts.Sum(part => Samples(part.X));
        var shape = _reader.Header(X(0)).Shape;
        var width = NpzArrays.Width(shape);
        if (total * width > Array.MaxLength)
            throw new InputException($"{_rules.Path}: {total} samples with {width} features are too large for one array in memory.");
        var image = ImageAxes.Detect(_rules, $"{_rules.Path}, array '{parts[0].X}'", _reader.Header(parts[0].X).Shape);
        var (features, labels) = (new float[total * width], new double[total]);
        var (at, isInteger) = (0, true);
        foreach (var (x, y) in parts)
        {
            NpzArrays.RequireSameShape(_reader, _rules.Path, x, X(0));
            var (values, stored) = (
                NpzArrays.ReadFeatures(_reader, _rules.Path, x), NpzArrays.ReadLabels(_reader, _rules.Path, y, Samples(x)));
            RequireFit(stored);
            values.Data.CopyTo(features, at * width);
            stored.Numbers.CopyTo(labels, at);
            (at, isInteger) = (at + stored.Count, isInteger && stored.IsInteger);
        }

        var keepsDigits = _rules.KeepsDigits(image) && Array.Exists(parts, part => NpzArrays.IsWide(_reader, part.X));
        return new(features, width, image, new($"{_rules.Path}, array '{parts[0].Y}'", labels) { IsInteger = isInteger })
        {
            Exact = keepsDigits ? [.. parts.SelectMany(part => _reader.ReadAsDouble(part.X).Data)] : null,
        };
    }

    private long Samples(string features) => _reader.Header(features).Shape is [var n, _, ..]
        ? n
        : throw new InputException(
            $"{_rules.Path}, array '{features}': the shape is {_reader.Header(features).ShapeText}, but it must be (samples, features).");

    // No client knows what another's labels are called: they are never numbered here.
    private void RequireFit(StoredLabels labels)
    {
        var wrong = labels.Texts is not null ? 0
            : _rules.Labels == LabelUse.Classes ? Array.FindIndex(labels.Numbers, x => x < 0 || x != Math.Floor(x))
            : -1;
        if (wrong >= 0)
        {
            throw new InputException(
                $"{labels.Where}: sample {wrong} has label {labels.ToTexts()[wrong]}; class labels must be integers >= 0, with the same "
                + "numbering for all clients.");
        }
    }

    [GeneratedRegex("^client[0-9]+_X$", RegexOptions.CultureInvariant)]
    private static partial Regex ClientArray();
}
