namespace Starling.Algorithms.Federated;

/// <summary>
/// <see cref="FlexLora"/> for factors that belong to the module, as PEFT's do. Their products have the size of the frozen weights, which
/// the engine never holds, so the server keeps the uploads and decomposes Σ p_i B_i A_i from the factors.
/// </summary>
/// <param name="weighting">How p_i is formed.</param>
/// <param name="adapters">The factors, with their places in x.</param>
internal sealed class FlexLoraOfModule(Weighting weighting, LoraFactors[] adapters)
    : IFederatedAlgorithm<ModelState, None, ModelMessage, ModelMessage, FlexLoraOfModule.Sum>, IKeepsUploads
{
    public int VectorsOfUpload => 1;

    public ModelState Init(Problem problem) => new(problem.X0);

    public None InitClient(Problem problem, int client) => None.Value;

    public ModelMessage Broadcast(ModelState server, RoundContext ctx) => new(ctx.Pack(server.X));

    public (None State, ModelMessage Message) Local(None state, ModelMessage down, IObjective f, LocalContext ctx) =>
        (state, new(ctx.Pack(down.X.Value + FedAvg.Update(down.X.Value, f, ctx))));

    public Sum Contribute(Upload<ModelMessage> upload, RoundContext ctx)
    {
        var y = upload.Message.X.Value;
        var part = weighting.Part(upload, upload.Damping * y);
        var (weight, weighted) = (upload.Damping * part.Weight, y.ToArray());
        foreach (var adapter in adapters)
        {
            foreach (ref var b in weighted.AsSpan(adapter.B.Offset, adapter.B.Length))
                b = (float)(weight * b);
        }

        return new(part, weight, new([upload.Client], [y.Like(weighted)]));
    }

    public ModelState Finish(ModelState server, Sum sum, RoundContext ctx)
    {
        var divisor = weighting.Divisor(sum.Models, ctx);
        var rest = 1 - (sum.Damped / divisor);
        var x = Vector.Combine(rest, server.X, 1 / divisor, sum.Models.Delta).ToArray();    // other tensors: Σ p_i y_i
        (double Weight, float[] Y)[] models = [(rest, server.X.ToArray()), .. sum.Uploads.Vectors.Select(y => (1 / divisor, y.ToArray()))];
        foreach (var adapter in adapters)
        {
            var terms = models.Where(model => model.Weight != 0)
                .SelectMany(_ => Enumerable.Range(0, adapter.Rank), (model, k) => (model.Weight, model.Y, K: k)).ToArray();
            var columns = Array.ConvertAll(terms, term => Line(adapter.Outputs, i => term.Weight * term.Y[adapter.OfB(i, term.K)]));
            var rows = Array.ConvertAll(terms, term => Line(adapter.Inputs, j => term.Y[adapter.OfA(term.K, j)]));
            FlexLora.Split(Svd.LargestOfProduct(columns, rows, adapter.Rank), adapter, x);  // Σ p_i B_i A_i ≈ U_r S_r V_rᵀ
        }

        return new(server.X.Like(x));
    }

    public Vector Model(ModelState server) => server.X;

    private static double[] Line(int length, Func<int, double> at) => [.. Enumerable.Range(0, length).Select(at)];

    /// <summary>Σ λ_i w_i y_i with Σ w_i; Σ λ_i w_i; each y_i, with its factors B multiplied by λ_i w_i.</summary>
    public sealed record Sum(WeightedSum Models, double Damped, Gathered Uploads);
}
