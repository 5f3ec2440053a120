namespace Starling.Rounds.Models;

/// <summary>The server's model, and the clients' personal models if the algorithm has them.</summary>
/// <param name="stateOf">Returns a client's state, or null for the initial state.</param>
internal sealed class ClientModels(RunSetup setup, FederatedServer server, Func<int, object?> stateOf) : IModels
{
    public Vector Model => server.Model;

    public string? Remark => server.Remark;

    public double? StateNumber(string name, int round) => server.StateNumber(name, round);

    public Vector? PersonalModel(int client) => AdaptPersonalModel(client, evaluated: null);

    public Vector? AdaptPersonalModel(int client, EvaluatedClient? evaluated) =>
        setup.IsExternal(client) ? null : server.FindPersonalModel(stateOf(client), client, evaluated);

    /// <inheritdoc cref="FederatedRuntime.ModelFor"/>
    public ChosenModel? ModelFor(IObjective f) => server.ModelFor(f);

    /// <summary>Returns a client's personal part of the model, or null if there is none or an external client keeps it.</summary>
    public float[]? PersonalPart(int client) => setup.HasPersonalPart && !setup.IsExternal(client)
        ? setup.Federated.PersonalPart(stateOf(client) ?? setup.Runtime.InitRow(client))
        : null;
}
