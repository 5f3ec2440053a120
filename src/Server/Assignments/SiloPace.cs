namespace Starling.Server.Assignments;

/// <summary>
/// How fast a silo has been with the assignments of one experiment. One that is left out is not measured, and may only have been busy or
/// new: after some rounds, each time twice as many, it is tried as if nothing were known of it.
/// </summary>
internal sealed class SiloPace
{
    private const int LeastRest = 2, MostRest = 512;

    // Of a new measurement in the mean.
    private const double Weight = 0.25;

    private Speed? _speed;
    private bool _hasFailed;
    private int _rest = LeastRest;
    private int _rested;

    /// <summary>For a broadcast to it, or a sum from it; 0 where that is unknown.</summary>
    public double SecondsPerMessage => _speed?.SecondsPerMessage ?? 0;

    /// <summary>Whether it may get an assignment in the next round; asked once per round.</summary>
    public bool IsWorthAsking()
    {
        if (++_rested > _rest)
            (_speed, _hasFailed, _rested, _rest) = (null, false, 0, Math.Min(2 * _rest, MostRest));
        return !_hasFailed;
    }

    /// <summary>Its speed; where that is unknown the other's, with messages that take no time.</summary>
    public Speed Or(SiloPace other) => _speed ?? other._speed ?? new(1, 1, 0);

    /// <summary>Its speed, or an estimate where that is unknown.</summary>
    public Speed Or(Speed estimate) => _speed ?? estimate;

    /// <summary>Whether it got an assignment in the next round.</summary>
    public void Placed(bool isUsed)
    {
        if (isUsed)
            (_rested, _rest) = (0, _speed is null ? _rest : LeastRest);
    }

    /// <summary>It has not answered.</summary>
    public void Failed() => _hasFailed = true;

    /// <summary>It has done an assignment.</summary>
    /// <param name="seconds">From the first client's start to the last sum.</param>
    /// <param name="secondsPerMessage">The rest of the time that the aggregator waited, per broadcast or sum.</param>
    public void Measured(Work work, int threads, double seconds, double secondsPerMessage)
    {
        var now = Speed.From(work, threads, seconds, secondsPerMessage);
        _speed = _speed is { } known
            ? new(threads, Mean(known.SecondsPerSample, now.SecondsPerSample), Mean(known.SecondsPerMessage, secondsPerMessage))
            : now;
    }

    // A pause of the garbage collector or of the machine makes a time longer, and nothing makes one shorter.
    private static double Mean(double known, double now) =>
        now < known / 2 || known == 0 ? now : known + (Weight * (Math.Min(now, 2 * known) - known));
}

/// <summary>What a silo can do.</summary>
/// <param name="Threads">Clients that it trains at a time.</param>
/// <param name="SecondsPerSample">Of one thread.</param>
/// <param name="SecondsPerMessage">For a broadcast to it, or a sum from it.</param>
[GenerateSerializer]
[Immutable]
[Alias("starling.Speed")]
internal readonly record struct Speed(
    [property: Id(0)] int Threads, [property: Id(1)] double SecondsPerSample, [property: Id(2)] double SecondsPerMessage)
{
    public double SamplesPerSecond => Threads / SecondsPerSample;

    /// <summary>That of a silo which did some work in so many seconds.</summary>
    public static Speed From(Work work, int threads, double seconds, double secondsPerMessage) =>
        new(threads, Math.Max(seconds, 1e-9) / new Speed(threads, 1, 0).Seconds(work), secondsPerMessage);

    public double Seconds(Work work) => SecondsPerSample * Math.Max((double)work.Samples / Threads, work.Largest);
}
