using System.Net;
using Starling.Server.Health;
using Xunit;

namespace Starling.Server.Tests.Health;

/// <summary>Three silos share a membership table and probe each other as Orleans does, once per second. Silo 0 is the oldest.</summary>
public sealed class ClusterHealthTests
{
    private readonly MembershipEntry[] _table = [.. Enumerable.Range(0, 3).Select(silo => new MembershipEntry
    {
        SiloAddress = SiloAddress.New(IPAddress.Loopback, 100 + silo, 1 + silo),
        SiloName = "silo",
        Status = SiloStatus.Active,
    })];

    private readonly Dictionary<(int From, int To), int> _missed = [];
    private readonly ClusterHealth[] _silos;

    public ClusterHealthTests()
    {
        _silos = [.. _table.Select(entry => new ClusterHealth(entry.SiloAddress))];
        Run(20);
    }

    private IEnumerable<int> Dead => Enumerable.Range(0, 3).Where(silo => _table[silo].Status == SiloStatus.Dead);

    [Fact]
    public void ASiloWithoutTheDatabase_IsNamed_ThenRemoved_AndSendsItsClientsAway()
    {
        Run(6, hasDatabase: silo => silo != 0);
        Assert.All(_silos, silo => Assert.Equal("Silo 127.0.0.1:100 cannot reach the database.", silo.Text));
        Assert.Empty(Dead);

        Run(12, hasDatabase: silo => silo != 0);
        Assert.Equal([0], Dead);
        Assert.Equal([true, false, false], _silos.Select(silo => silo.IsCutOff));
        Assert.Equal("Silo 127.0.0.1:100 was declared dead because it could not reach the database.", _silos[2].Text);

        Run(301, hasDatabase: silo => silo != 0);
        Assert.Equal("", _silos[2].Text);
    }

    [Fact]
    public void IfAllLoseTheDatabase_NoneIsRemoved_EvenIfOneLosesItEarlierAndReconnectsLater()
    {
        Run(7, hasDatabase: silo => silo != 1);
        Run(60, hasDatabase: _ => false);
        Assert.DoesNotContain(_silos, silo => silo.IsCutOff);
        Run(7, hasDatabase: silo => silo != 1);
        Run(20);

        Assert.Empty(Dead);
        Assert.All(_silos, silo => Assert.Empty(silo.Text));
    }

    [Fact]
    public void OfTwoSilosThatCannotReachEachOther_TheYoungerIsRemoved_AndBothAreNamed()
    {
        Run(15, reaches: (from, to) => from == 2 || to == 2);

        Assert.Equal([1], Dead);
        Assert.All(
            [_silos[0], _silos[2]],
            silo => Assert.Equal("Silo 127.0.0.1:101 was declared dead because silo 127.0.0.1:100 could not reach it.", silo.Text));
    }

    [Fact]
    public void ASiloWhoseProbesStillArrive_IsNotRemoved()
    {
        Run(30, reaches: (from, to) => (from, to) != (0, 1));

        Assert.Empty(Dead);
    }

    [Fact]
    public void ASiloThatDoesNotRunForAWhile_IsLeftToOrleans()
    {
        Run(30, runs: silo => silo != 1);
        Run(20);

        Assert.Empty(Dead);
    }

    [Fact]
    public void ASiloThatReachesNoOther_IsIsolated_AndRemovesNone()
    {
        Run(30, reaches: (from, to) => from != 0 && to != 0);

        Assert.Equal([true, false, false], _silos.Select(silo => silo.IsIsolated));
        Assert.Empty(Dead);
    }

    [Fact]
    public void APeerThatIsNotProbed_DoesNotHideAnIsolation()
    {
        for (var second = 0; second < 6; second++)
        {
            _silos[0].Record(_table[1].SiloAddress, ProbeEvent.Missed);
            _silos[0].Tick(_table);
        }

        Assert.True(_silos[0].IsIsolated);
        _silos[0].Record(_table[2].SiloAddress, ProbeEvent.Received);
        Assert.False(_silos[0].IsIsolated);
    }

    [Fact]
    public void ASiloThatWasShutDown_IsNoFault()
    {
        Kill(_table[1], _table[1].SiloAddress);

        Run(10);

        Assert.Equal("", _silos[0].Text);
    }

    [Fact]
    public void AnActivePredecessor_IsRemovedAtOnce_AndLeavesNoNote()
    {
        var successor = new ClusterHealth(SiloAddress.New(_table[0].SiloAddress.Endpoint, 9));

        successor.Tick(_table);
        Assert.Equal([_table[0].SiloAddress], successor.ToRemove);

        Kill(_table[0], _table[1].SiloAddress);
        successor.Tick(_table);
        Assert.Empty(successor.ToRemove);
        Assert.Equal("", successor.Text);
    }

    private static void Kill(MembershipEntry entry, SiloAddress voter)
    {
        if (entry.Status != SiloStatus.Dead)
            (entry.Status, entry.SuspectTimes) = (SiloStatus.Dead, [new(voter, default)]);
    }

    private void Run(int seconds, Func<int, bool>? hasDatabase = null, Func<int, int, bool>? reaches = null, Func<int, bool>? runs = null)
    {
        int[] running = [.. Enumerable.Range(0, 3).Where(runs ?? (_ => true))];
        foreach (var silo in Enumerable.Repeat(running, seconds).SelectMany(all => all))
        {
            foreach (var other in Enumerable.Range(0, 3).Except([silo, .. Dead]))
                Probe(silo, other, (from, to) => running.Contains(to) && (reaches?.Invoke(from, to) ?? true));
            var isConnected = hasDatabase?.Invoke(silo) ?? true;
            _table[silo].IAmAliveTime += TimeSpan.FromSeconds(isConnected ? 1 : 0);
            _silos[silo].Tick(isConnected ? _table : null);
            foreach (var entry in _table.Where(entry => isConnected && _silos[silo].ToRemove.Contains(entry.SiloAddress)))
                Kill(entry, _table[silo].SiloAddress);
        }
    }

    private void Probe(int from, int to, Func<int, int, bool> reaches)
    {
        var missed = _missed.GetValueOrDefault((from, to));
        var sender = missed < PeerHealth.MissedProbes - 1 ? from : 3 - from - to;
        if (sender != from && !reaches(from, sender))
            sender = from;
        var isAnswered = reaches(sender, to);
        if (isAnswered)
            _silos[to].Record(_table[sender].SiloAddress, ProbeEvent.Received);
        _silos[from].Record(_table[to].SiloAddress, isAnswered ? ProbeEvent.Answered : ProbeEvent.Missed);
        _missed[(from, to)] = isAnswered ? 0 : missed + 1;
    }
}
