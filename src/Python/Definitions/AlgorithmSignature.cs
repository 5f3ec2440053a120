using System.Text.Json;

namespace Starling.Python.Definitions;

/// <summary>What signatures.py has read from the methods of a Python algorithm.</summary>
internal sealed record AlgorithmSignature
{
    private static readonly JsonSerializerOptions _json = new() { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower };

    public bool IsGossip { get; init; }

    /// <summary>The server state, the model first.</summary>
    public string[] Kept { get; init; } = [];

    /// <summary>The server state that clients receive. If it includes the model, that is the first.</summary>
    public string[] Down { get; init; } = [];

    /// <summary>The state of a client, or that of a node with its model first.</summary>
    public string[] Own { get; init; } = [];

    /// <summary>What a client or node sends.</summary>
    public string[] Up { get; init; } = [];

    /// <summary>Those of <see cref="Up"/> that the receiver gets individually.</summary>
    public string[] Each { get; init; } = [];

    /// <summary>The server state and the client state that <c>personal</c> takes, or null without that method.</summary>
    public string[][]? Personal { get; init; }

    /// <summary>The members of <c>f</c> that the code names.</summary>
    public string[] Members { get; init; } = [];

    /// <summary>The members of <c>t</c> that the code names.</summary>
    public string[] RoundMembers { get; init; } = [];

    /// <inheritdoc cref="Experiments.PlugInClass.ModuleUse"/>
    public string? ModuleUse { get; init; }

    /// <inheritdoc cref="Experiments.PlugInClass.MixesModelAndRequests"/>
    public bool MixesModelAndRequests { get; init; }

    public bool HasInit { get; init; }

    public bool InitTakesClients { get; init; }

    public bool HasFixedGraph { get; init; }

    public bool IsPushSum { get; init; }

    public int Passes { get; init; } = 1;

    /// <summary>The names of all tensors, the model first.</summary>
    public string[] Names => [.. Kept.Union(Own).Union(Up)];

    public bool SendsModel => Down.Length > 0 && Down[0] == Kept[0];

    public bool CallsSolver => Members.Contains("train");

    /// <summary>Whether it uses only the first API: vectors of the model's shape, and their means.</summary>
    public bool IsBasic => this is { SendsModel: true, HasInit: false, Each: [], Personal: null }
        && !Members.Intersect(["train", "loss", "named", "samples", "layout", "phase"]).Any()
        && !RoundMembers.Intersect(["steps", "senders", "layout"]).Any();

    /// <inheritdoc cref="Kind.PythonFeatures"/>
    public List<string> ListFeatures()
    {
        List<string> features = [.. Members.Select(name => $"f.{name}"), .. RoundMembers.Select(name => $"t.{name}")];
        if (InitTakesClients)
            features.Add("init(clients)");
        return IsBasic ? features : [.. features, "extended signature"];
    }

    public static AlgorithmSignature Read(PythonDefinition kind) =>
        kind.Fault is null ? kind.Content.GetProperty("signature").Deserialize<AlgorithmSignature>(_json)! : new();
}
