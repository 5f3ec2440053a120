using Npgsql;
using Xunit;

namespace Starling.Server.Tests.Messaging;

public sealed class WorkFailureTests
{
    public static TheoryData<Enum, Exception> Failures => new()
    {
        { FailureKind.Interrupted, new IOException("The disk is full.") },
        { FailureKind.Interrupted, new NpgsqlException("The database is away.") },
        { FailureKind.Interrupted, Refusal("53100", "The database's disk is full.") },
        { FailureKind.Interrupted, Refusal("57P01", "The database is being stopped.") },
        { FailureKind.Interrupted, Refusal("XX000", "There are too many clients.") },
        { FailureKind.Failed, Refusal("XX001", "The data is corrupted.") },
        { FailureKind.Failed, Refusal("54000", "The value is too large.") },
        { FailureKind.Failed, Refusal("42P01", "There is no such table.") },
        { FailureKind.Interrupted, new OrleansException("A silo is gone.") },
        { FailureKind.Interrupted, new OperationCanceledException() },
        { FailureKind.Interrupted, new InvalidOperationException("Attempt to access an invalid activation.") { Source = "Orleans.Runtime" } },
        { FailureKind.Interrupted, new NewerVersionException(new("x", Table.Commit, 0, 7)) },
        { FailureKind.Damaged, new StorageException(new("x", Table.Client, 3, 7), "its checksum does not match") },
        { FailureKind.Failed, new StorageException(new("x", Table.Input, 0, 7), "its checksum does not match") },
        { FailureKind.Failed, new InputException("There is no such file.") },
        { FailureKind.Failed, new InvalidOperationException("There must be one.") },
    };

    [Theory]
    [MemberData(nameof(Failures))]
    public void WhatPasses_IsToldFromWhatDoesNot(Enum kind, Exception e)
    {
        var failure = WorkFailure.From(e);

        Assert.Equal(((FailureKind)kind, kind is FailureKind.Damaged ? 7 : 0), (failure.Kind, failure.Round));
        Assert.Contains(e.Message, failure.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void AnAmbiguousError_EndsAnExperimentAfterFiveMinutesWithoutACommit()
    {
        var clock = new Clock();
        var limit = new RetryLimit(clock);

        Assert.Equal([FailureKind.Interrupted, FailureKind.Interrupted], [At(0, "XX000"), At(4, "XX000")]);
        limit.Reset();
        Assert.Equal([FailureKind.Interrupted, FailureKind.Interrupted], [At(6, "XX000"), At(12, "57P01")]);
        Assert.Equal(FailureKind.Failed, At(12, "XX000"));

        FailureKind At(int minute, string state)
        {
            clock.Seconds = 60 * minute;
            return limit.Apply(WorkFailure.From(Refusal(state, "No."))).Kind;
        }
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }

    private static PostgresException Refusal(string state, string message) => new(message, "ERROR", "ERROR", state);
}
