namespace Starling.Algorithms.Compression;

/// <summary>
/// Keeps k entries drawn uniformly. Unscaled, C(u) is k/d of u in the mean, and so biased; times d/k it is unbiased, with
/// d/k − 1 times ‖u‖² of variance, and no contraction where k ≤ d/2. Both ends draw the same indices from the sender's random
/// address, so the values alone are sent: 4k bytes.
/// </summary>
/// <param name="k">Entries kept, 1 to d.</param>
/// <param name="unbiased">Whether they are multiplied by d/k. The default is false.</param>
/// <param name="tensors">How many of them are kept of each tensor; null: any of all. Then d/k is that of the tensor.</param>
internal sealed class RandK(int k, bool unbiased = false, IReadOnlyList<KeptPart>? tensors = null) : ICompressor
{
    public static Kind<ICompressor, ParameterLayout> Kind { get; } = new(
        "rand_k",
        "Random-k sparsification: keeps k coordinates, sampled with a shared seed.",
        [
            .. Kept.Options,
            new("unbiased", OptionKind.Boolean, "Whether the kept coordinates are multiplied by d/k, which makes the compressor unbiased.")
            {
                DefaultText = "true for uploads, unless the error is fed back or the algorithm keeps track of them",
                IsLater = true,
                Validate = CheckScale,
            },
        ],
        (o, model) =>
        {
            var (k, tensors) = Kept.Count(o, model, "rand_k");
            return new RandK(k, o["unbiased"] is true, tensors);
        })
    {
        ExactlyOne = Kept.ExactlyOne,
    };

    public Packet Pack(Vector u, RandomKey key)
    {
        var (drawn, mask) = (Draw(u.Length, key), new float[u.Length]);
        foreach (var (part, indices) in drawn)
        {
            foreach (var index in indices)
                mask[index] = unbiased ? (float)part.Scale : 1;
        }

        // Adding 0 turns the −0 of a dropped negative entry into the 0 that the receiver sees.
        return new((u * u.Like(mask)).Affine(1, 0), EncodingOf(drawn));
    }

    public IEncoding Encoding(int dim, RandomKey key) => EncodingOf(Draw(dim, key));

    public double Contraction(int dim) => Parts(dim).Min(part => unbiased ? Math.Max(0, 2 - part.Scale) : part.Share);

    private static void CheckScale(Validation v)
    {
        if (v.Get<bool>(v.Component.Key))
            v.Declare(Trait.ContractiveCompression.RuledOut("scales by d/k, which makes the error grow").WithRemedy("use false"));
    }

    private static SampledEncoding EncodingOf((KeptPart Part, int[] Indices)[] drawn) =>
        new([.. drawn.SelectMany(part => part.Indices)]);

    private IReadOnlyList<KeptPart> Parts(int dim) => tensors ?? [new(0, dim, k)];

    // The indices kept of each part, ascending.
    private (KeptPart Part, int[] Indices)[] Draw(int dim, RandomKey key)
    {
        var draws = key.Stream(Purpose.Compression);
        return
        [
            .. Parts(dim).Select(part => (part, Array.ConvertAll(draws.NextSample(part.Length, part.K), index => part.Offset + index))),
        ];
    }
}

/// <summary>The float32 values at indices that both ends know: 4k bytes.</summary>
/// <param name="indices">The k indices, ascending.</param>
internal sealed class SampledEncoding(int[] indices) : IEncoding
{
    public int Size(int dim) => checked(sizeof(float) * indices.Length);

    public void Write(ReadOnlySpan<float> value, Span<byte> into)
    {
        for (var entry = 0; entry < indices.Length; entry++)
            BinaryPrimitives.WriteSingleLittleEndian(into[(sizeof(float) * entry)..], value[indices[entry]]);
    }

    public void Read(ReadOnlySpan<byte> from, Span<float> value)
    {
        value.Clear();
        for (var entry = 0; entry < indices.Length; entry++)
            value[indices[entry]] = BinaryPrimitives.ReadSingleLittleEndian(from[(sizeof(float) * entry)..]);
    }
}
