namespace Starling.Python;

/// <summary>Vectors that the server or a client keeps.</summary>
internal sealed record Kept(Vector[] Vectors);

/// <summary>Sums of what clients sent, and of their weights.</summary>
internal sealed record Sums(Vector[] Vectors, double Weight);

/// <summary>An algorithm of the user's file: one call for each participant, and one for each round.</summary>
internal sealed class PythonAlgorithm<TDown, TUp>(
    PythonProgram program, PythonRule rule, PythonVectors names, Weighting weighting, MessageForm<TDown> down, MessageForm<TUp> up)
    : IFederatedAlgorithm<Kept, Kept, TDown, TUp, Sums>
{
    // Before the vectors of a call lie the two that either end asks the other with.
    private const int First = 2;

    private readonly int[] _sent = [.. names.Down.Skip(1).Select(name => names.Kept.ToList().IndexOf(name))];

    public Kept Init(Problem problem) => new([problem.X0, .. names.Kept.Skip(1).Select(_ => problem.X0.ZerosLike())]);

    public Kept InitClient(Problem problem, int client) => new([.. names.Own.Select(_ => problem.X0.ZerosLike())]);

    public TDown Broadcast(Kept server, RoundContext ctx) =>
        down.Make([.. _sent.Select(place => server.Vectors[place])], ctx.Pack(server.Vectors[0]));

    public (Kept State, TUp Message) Local(Kept state, TDown message, IObjective f, LocalContext ctx)
    {
        var taken = down.Open(message);
        var work = LocalSamples.From(f, ctx, program.ModelOf(ctx.Problem));
        if (work.AreLengthsWanted)
            return (state, up.Make([.. names.Up.Skip(1).Select(_ => taken[0])], ctx.Pack(taken[0])));
        return program.With(work.Model, process =>
        {
            var results = names.Up.Count + names.Own.Count;
            process.Prepare(rule, work.Model, f.Dim, First + taken.Length + names.Own.Count + results, work.Length);
            foreach (var (i, vector) in taken.Concat(state.Vectors).Index())
                process.Write(First + i, vector);
            work.Send(process);

            // A worker that has the module moves its buffers. Otherwise the gradients that it requests do.
            var buffers = work.Model is null ? [] : ctx.Buffers?.Values ?? [];
            process.Write<float>(process.Buffers, buffers);
            Packet? packed = null;
            process.Train(() => GradientCounter.Add(process.Ask(Serve, "client", work.Call(ctx)).GetInt64()), ctx.Cancellation);
            if (ctx.Buffers is { AreFrozen: false })
                process.Read(process.Buffers, buffers);
            Vector[] given = [.. Enumerable.Range(process.Vectors - results, results).Select(i => process.Read(i, taken[0]))];
            var own = given[names.Up.Count..];
            return (new Kept(own), up.Make(given[1..names.Up.Count], packed ?? ctx.Pack(given[0])));

            void Serve(System.Text.Json.JsonElement request)
            {
                if (request[0].GetString() == "gradient")
                {
                    using var scope = new VectorScope();
                    var v = process.Read(0, taken[0]);
                    var g = v.Empty();
                    ctx.Buffers?.MovesNext = request[2].GetBoolean();
                    f.Gradient(v, work.BatchOf(request[1].GetInt32()), g);
                    process.Write(1, g);
                    return;
                }

                // No scope here, because the residual of error feedback must outlive this request.
                packed = ctx.Pack(process.Read(0, taken[0]));
                process.Write(1, packed.Value);
            }
        });
    }

    public Sums Contribute(Upload<TUp> upload, RoundContext ctx)
    {
        var parts = up.Open(upload.Message).Select(vector => weighting.Part(upload, vector)).ToArray();
        return new([.. parts.Select(part => part.Delta)], parts[0].Weight);
    }

    public Kept Finish(Kept server, Sums sum, RoundContext ctx)
    {
        var factor = 1 / weighting.Divisor(new(sum.Vectors[0], sum.Weight), ctx);

        // Not needed here, but the process keeps it for its next client.
        var model = program.ModelOf(ctx.Problem);
        return program.With(model, process =>
        {
            process.Prepare(rule, model, server.Vectors[0].Length, First + names.Kept.Count + names.Up.Count + names.Kept.Count, others: 0);
            foreach (var (i, vector) in server.Vectors.Concat(sum.Vectors.Select(vector => factor * vector)).Index())
                process.Write(First + i, vector);
            var seed = (long)(ctx.Key.Stream(Purpose.Python).NextUInt64() >> 1);
            process.Ask("server", seed, ctx.Round, ctx.Participants, ctx.Clients, ctx.LearningRate);
            var places = Enumerable.Range(process.Vectors - names.Kept.Count, names.Kept.Count);
            return new Kept([.. places.Select(i => process.Read(i, server.Vectors[0]))]);
        });
    }

    public Vector Model(Kept server) => server.Vectors[0];

    string? IFederatedAlgorithm<Kept, Kept, TDown, TUp, Sums>.StateNames =>
        $"{string.Join(", ", names.Kept)} on the server and {string.Join(", ", names.Own.DefaultIfEmpty("nothing"))} with clients";
}
