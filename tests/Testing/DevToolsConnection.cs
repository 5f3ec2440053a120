using System.Collections.Concurrent;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Starling.Testing;

/// <summary>A connection to Chromium or to one of its tabs, in the DevTools protocol.</summary>
/// <param name="onEvent">Receives the name and the parameters of each event.</param>
internal sealed class DevToolsConnection(Action<string, JsonNode> onEvent) : IAsyncDisposable
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _closed = new();
    private readonly ClientWebSocket _socket = new() { Options = { Proxy = null } };
    private readonly ConcurrentDictionary<int, TaskCompletionSource<JsonNode>> _calls = new();
    private readonly SemaphoreSlim _sending = new(1);
    private Task _reading = Task.CompletedTask;
    private int _lastCall;

    public async Task ConnectAsync(Uri address)
    {
        await _socket.ConnectAsync(address, _closed.Token).WaitAsync(_limit);
        _reading = Task.Run(ReadAsync);
    }

    /// <summary>Calls a method of the protocol and returns its result.</summary>
    public async Task<JsonNode> CallAsync(string method, JsonObject? parameters = null)
    {
        var id = Interlocked.Increment(ref _lastCall);
        var reply = _calls[id] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        var message = new JsonObject { ["id"] = id, ["method"] = method, ["params"] = parameters ?? [] };
        await _sending.WaitAsync();
        try
        {
            await _socket.SendAsync(JsonSerializer.SerializeToUtf8Bytes(message), WebSocketMessageType.Text, endOfMessage: true, _closed.Token);
        }
        finally
        {
            _sending.Release();
        }

        var answer = await reply.Task.WaitAsync(_limit);
        return answer["result"] ?? throw new InvalidOperationException($"{method}: {answer}");
    }

    public async ValueTask DisposeAsync()
    {
        await _closed.CancelAsync();
        await _reading;
        _socket.Dispose();
        _sending.Dispose();
        _closed.Dispose();
    }

    private async Task ReadAsync()
    {
        var (buffer, message) = (new byte[1 << 16], new MemoryStream());
        try
        {
            while (true)
            {
                var part = await _socket.ReceiveAsync(buffer, _closed.Token);
                if (part.MessageType == WebSocketMessageType.Close)
                    return;
                message.Write(buffer, 0, part.Count);
                if (!part.EndOfMessage)
                    continue;
                Dispatch(JsonNode.Parse(message.GetBuffer().AsSpan(0, (int)message.Length))!);
                message.SetLength(0);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or WebSocketException)
        {
            // The tab or the browser was closed.
        }
    }

    private void Dispatch(JsonNode message)
    {
        if (message["id"] is null)
            onEvent((string)message["method"]!, message["params"]!);
        else if (_calls.TryRemove((int)message["id"]!, out var call))
            call.SetResult(message);
    }
}
