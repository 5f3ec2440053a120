using Starling.Protos.V1;

namespace Starling.Server.External;

/// <summary>Converts orders to messages of the protocol.</summary>
internal static class RequestMessage
{
    /// <param name="number">Number of the order in its stream, from 1.</param>
    /// <param name="message">The broadcast, or the order of a secure sum; null where there is none.</param>
    /// <param name="inbox">Messages of a node's neighbours, in the order of <see cref="RemoteRequest.Inbox"/>.</param>
    /// <param name="isSecure">Whether the order belongs to a secure sum.</param>
    public static Order ToProto(RemoteRequest order, uint number, BlobSource? message, BlobSource[] inbox, bool isSecure) => new()
    {
        Kind = Enum.Parse<Order.Types.Kind>($"{order.Work}"),
        Number = number,
        Round = (uint)order.At.Round,
        Phase = (uint)order.Phase,
        StateRound = (uint)order.StateRound,
        Message = message?.Announcement,
        Stepwise = order.Message?.IsStepwise ?? false,
        Delta = order.Message?.IsDelta ?? false,
        Follows = (uint)(order.Message?.Follows ?? 0),
        Inbox =
        {
            order.Inbox.Zip(
                inbox, (inbound, blob) => new Inbound { From = (uint)inbound.From, Weight = inbound.Weight, Message = blob.Announcement }),
        },
        DeadlineSeconds = order.DeadlineSeconds,
        WantsModel = order.WantsModel,
        Attempt = isSecure ? (uint)order.At.Attempt : 0,
    };
}
