namespace Starling.Runs.Statistics;

/// <summary>Student's t distribution, by the finite series of its cumulative distribution for whole degrees of freedom.</summary>
internal static class StudentT
{
    // As many as a double has digits.
    private const int Halvings = 60;

    /// <summary>Probability of a value beyond ±t: the p-value of a two-sided test.</summary>
    /// <param name="t">The statistic.</param>
    /// <param name="degrees">Degrees of freedom ν, at least 1.</param>
    public static double TwoSided(double t, int degrees)
    {
        var size = Math.Abs(t);
        return Math.Max(0, 1 - Within(AngleWhere(at => at.Sin * Math.Sqrt(degrees) > size * at.Cos), degrees));
    }

    /// <summary>The value beyond which, on either side, t lies with a given probability.</summary>
    /// <param name="alpha">The probability of both sides together, above 0 and below 1.</param>
    /// <param name="degrees">Degrees of freedom ν, at least 1.</param>
    public static double Critical(double alpha, int degrees)
    {
        var (_, sin, cos) = AngleWhere(at => Within(at, degrees) > 1 - alpha);
        return Math.Sqrt(degrees) * sin / cos;
    }

    // Probability that |t| is at most √ν tan θ.
    private static double Within((double Angle, double Sin, double Cos) at, int degrees)
    {
        var isOdd = degrees % 2 == 1;
        var term = degrees == 1 ? 0 : isOdd ? at.Cos : 1;
        var sum = term;
        for (var k = isOdd ? 2 : 1; k <= degrees - 3; k += 2)
        {
            term *= at.Cos * at.Cos * k / (k + 1);
            sum += term;
        }

        return isOdd ? (at.Angle + (at.Sin * sum)) * 2 / Math.PI : at.Sin * sum;
    }

    // The first angle between 0 and π/2 from which on something holds.
    private static (double Angle, double Sin, double Cos) AngleWhere(Func<(double Angle, double Sin, double Cos), bool> holds)
    {
        var (low, high) = (0.0, Math.PI / 2);
        for (var i = 0; i < Halvings; i++)
        {
            var middle = (low + high) / 2;
            (low, high) = holds(At(middle)) ? (low, middle) : (middle, high);
        }

        return At(high);
    }

    private static (double Angle, double Sin, double Cos) At(double angle)
    {
        var (sin, cos) = PortableMath.SinCos(angle);
        return (angle, sin, cos);
    }
}
