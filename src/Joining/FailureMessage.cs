using Starling.Joining.Privacy;

namespace Starling.Joining;

/// <summary>Decides what the server learns when a client cannot carry out an order.</summary>
internal static class FailureMessage
{
    public static Failure ForLostState(uint round) =>
        new() { Reason = $"The client has lost its state: round {round} is not in its state directory.", LostState = true };

    /// <summary>Reports an exception to the client's user, and returns the message for the server.</summary>
    public static Failure From(Exception failure, JoinRequest request, bool isSecure)
    {
        if (failure is RequestRejectedException rejected)
            return new() { Reason = rejected.Message, Unopened = { rejected.Unopened.Select(client => (uint)client) } };
        if (failure is PrivacyRefusal)
            return new() { Reason = "The client leaves, because its privacy budget is spent or it cannot record an update." };
        request.Report(failure.Message);

        // The text names a path of this machine.
        if (failure is IOException or UnauthorizedAccessException)
            return new() { Reason = "The client cannot read or write its state directory." };

        // Other texts may quote samples. With secure aggregation, even the type may tell of the update, such as that it diverged.
        if (isSecure)
            return new() { Reason = "The client could not complete its work; see the client's own output for the reason." };
        var type = (failure as StarlingException)?.PythonType ?? failure.GetType().Name;
        return new()
        {
            Reason = request.SharesErrors ? failure.Message : $"{type}; see the client's own output for the message.",
            Diverged = failure is DivergedException,
        };
    }
}
