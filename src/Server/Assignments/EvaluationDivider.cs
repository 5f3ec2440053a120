namespace Starling.Server.Assignments;

/// <summary>Divides the rows of an evaluation among silos by their measured speeds, so that it ends soonest. Not thread-safe.</summary>
/// <param name="here">The home silo.</param>
/// <param name="estimate">The speed that is assumed for it until it has been measured.</param>
internal sealed class EvaluationDivider(string here, Speed estimate)
{
    public SiloPaces Paces { get; } = new();

    private Speed HomeSpeed => Paces[here].Or(estimate);

    /// <summary>The work of some consecutive rows.</summary>
    public static Work CountWork(int rows, int pieceLength) => new(rows, Math.Min(rows, pieceLength));

    /// <summary>Estimates how long the home silo alone would take.</summary>
    public double EstimateSecondsAtHome(int rows, int pieceLength) => HomeSpeed.Seconds(CountWork(rows, pieceLength));

    /// <summary>Returns the rows of each silo that gets some, in order. The first are the home silo's. Each begins with a piece.</summary>
    /// <param name="rows">The number of rows, at least 1.</param>
    /// <param name="lent">The other silos.</param>
    public List<(string Silo, Range Rows)> Divide(int rows, int pieceLength, IEnumerable<string> lent)
    {
        string[] silos = [here, .. lent.Where(silo => Paces[silo].IsWorthAsking())];
        var speeds = Array.ConvertAll(silos, silo => Paces[silo].Or(HomeSpeed));
        var pieces = new int[silos.Length];
        pieces[0] = 1;
        for (var left = (rows - 1) / pieceLength; left > 0; left--)
            pieces[Enumerable.Range(0, silos.Length).MinBy(EstimateEndWithAnotherPiece)]++;

        List<(string, Range)> parts = [];
        var start = 0;
        foreach (var (number, silo) in silos.Index().Where(silo => pieces[silo.Index] > 0))
        {
            var end = (int)Math.Min(rows, start + ((long)pieces[number] * pieceLength));
            Paces[silo].Placed(isUsed: true);
            parts.Add((silo, start..end));
            start = end;
        }

        return parts;

        double EstimateEndWithAnotherPiece(int silo) =>
            speeds[silo].SecondsPerMessage + speeds[silo].Seconds(new((pieces[silo] + 1L) * pieceLength, pieceLength));
    }
}
