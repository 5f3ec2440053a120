using static TorchSharp.torch;

namespace Starling.Training.Devices;

/// <summary>Numbers in a torch tensor, on the CPU or a GPU. Every kernel runs on the tensor's device; only scalars come back.</summary>
internal sealed class TorchStorage : VectorStorage, IMatrixStorage
{
    private const float SmallestNormal = 1.17549435e-38f;
    private static long _hostCopies;

    /// <summary>Takes over a tensor.</summary>
    /// <param name="tensor">A contiguous float32 tensor, shape (d); disposed with the storage.</param>
    public TorchStorage(Tensor tensor) => (Tensor, Length) = (tensor.DetachFromDisposeScope(), (int)tensor.shape[0]);

    /// <summary>How many vectors have been copied from a device to the host in this process.</summary>
    public static long HostCopies => Interlocked.Read(ref _hostCopies);

    /// <summary>The numbers, shape (d).</summary>
    public Tensor Tensor { get; }

    public override int Length { get; }

    /// <summary>Numbers on a device.</summary>
    /// <param name="values">Host numbers, shape (d).</param>
    /// <param name="device">cpu, cuda or cuda:N.</param>
    public static TorchStorage From(float[] values, Device device)
    {
        TorchRuntime.Prepare();
        using var scope = NewDisposeScope();
        return new TorchStorage(tensor(values, float32).to(device).clone());
    }

    internal override object Device => (Tensor.device_type, Tensor.device_index);

    public override VectorStorage Allocate(int length)
    {
        var storage = new TorchStorage(empty(length, float32, Tensor.device));
        GC.KeepAlive(this);
        return storage;
    }

    public override VectorStorage Slice(int offset, int length)
    {
        var slice = new TorchStorage(Tensor.narrow(0, offset, length));
        GC.KeepAlive(this);
        return slice;
    }

    public override void Recycle() => Tensor.Dispose();

    public override void CopyFromHost(ReadOnlySpan<float> values)
    {
        using var scope = NewDisposeScope();

        // A managed array of this size would cause a full garbage collection.
        var host = empty(values.Length, float32);
        values.CopyTo(MemoryMarshal.Cast<byte, float>(host.bytes));
        Tensor.copy_(host);
        GC.KeepAlive(this);
    }

    public override void CopyToHost(Span<float> values)
    {
        Interlocked.Increment(ref _hostCopies);
        using var scope = NewDisposeScope();
        MemoryMarshal.Cast<byte, float>(Tensor.cpu().contiguous().bytes).CopyTo(values);
        GC.KeepAlive(this);
    }

    private static Tensor From(VectorStorage storage) => storage is TorchStorage torch
        ? torch.Tensor
        : throw new InvalidOperationException("A vector on a device and one in host memory cannot be combined.");

    public override void Copy(VectorStorage x) => Write(() => From(x));

    public override void Fill(float value) => Change(() => Tensor.FillWith(value));

    public override void AddScaled(float a, VectorStorage x) => Change(() => Tensor.PlusScaledInPlace(a, From(x)));

    public override void Combine(float a, VectorStorage x, float b, VectorStorage y) =>
        Write(() => From(x).Times(a).PlusScaledInPlace(b, From(y)));

    public override void Affine(float a, VectorStorage x, float b) => Write(() => From(x).Times(a).PlusInPlace(b));

    public override void Multiply(VectorStorage x, VectorStorage y) => Write(() => From(x) * From(y));

    public override void Divide(VectorStorage x, VectorStorage y) => Write(() => From(x) / From(y));

    public override void Max(VectorStorage x, VectorStorage y) => Write(() => From(x).maximum(From(y)));

    public override void Sqrt(VectorStorage x) => Write(() => From(x).sqrt());

    public override void Sign(float scale, VectorStorage x) =>
        Write(() => From(x).IsAtLeast(0).to_type(float32).Times(2 * scale).PlusInPlace(-scale));

    public override void Floor(VectorStorage x) => Write(() => From(x).floor());

    public override void PowerOfTwo(VectorStorage x) => Write(() =>
    {
        // The logarithm may be off by one at a power of two; comparing the powers themselves settles it.
        var magnitude = From(x).abs();
        var power = tensor(2f, device: Tensor.device).pow(magnitude.log2().floor());
        power = where(power.gt(magnitude), power.Times(0.5f), power);
        power = where(power.Times(2).le(magnitude), power.Times(2), power);
        return where(magnitude.IsAtLeast(SmallestNormal), power, zeros_like(power));
    });

    public override void KeepLargest(int k, VectorStorage x) => Write(() =>
    {
        if (k == 0)
            return zeros_like(Tensor);
        var (magnitude, zero) = (From(x).abs(), zeros_like(Tensor));
        var threshold = magnitude.topk(k).values.min();
        var (above, ties) = (magnitude.gt(threshold), magnitude.eq(threshold));
        var wanted = above.to_type(int64).sum().neg().Plus((long)k);
        var rank = ties.to_type(int64).cumsum(0);
        return where(above, From(x), where(ties, where(rank.le(wanted), From(x), zero), zero));
    });

    public override void Step(
        float rate, VectorStorage? gradient, float weightDecay, float mu, VectorStorage? anchor, VectorStorage? drift) => Change(() =>
    {
        // y − η(g + λy + μ(y − a) + c), one pass per vector that is there.
        var pull = weightDecay + (anchor is null ? 0 : mu);
        if (pull != 0)
            Tensor.TimesInPlace(1 - (rate * pull));
        if (gradient is not null)
            Tensor.PlusScaledInPlace(-rate, From(gradient));
        if (anchor is not null)
            Tensor.PlusScaledInPlace(rate * mu, From(anchor));
        if (drift is not null)
            Tensor.PlusScaledInPlace(-rate, From(drift));
    });

    // Separate kernels for each product and sum: a matrix multiplication would round differently from the host.
    public void AddProduct(float scale, VectorStorage b, VectorStorage a, int rank) => Change(() =>
    {
        var (left, right) = (From(b).Times(scale).view(-1, rank), From(a).view(rank, -1));
        var sum = zeros(left.shape[0], right.shape[1], float32, Tensor.device);
        for (var k = 0; k < rank; k++)
        {
            using var term = left.narrow(1, k, 1) * right.narrow(0, k, 1);
            sum.PlusInPlace(term);
        }

        Tensor.PlusInPlace(sum.view(-1));
    });

    public override double Dot(VectorStorage x) => Number(() => ComputeDot(Tensor, From(x)));

    internal override double[] ComputeSquaredNorms(VectorStorage[] parts)
    {
        double[] norms = [];
        Change(() => norms = [.. stack(Array.ConvertAll(parts, part => ComputeDot(From(part), From(part)))).cpu().data<double>()]);
        return norms;
    }

    public override double Norm1() => Number(() => Tensor.to_type(float64).abs().sum());

    public override bool AllFinite() => Number(() => Tensor.isfinite().all().to_type(float64)) != 0;

    // The scope frees the float64 copies before the next part is converted.
    private static Tensor ComputeDot(Tensor x, Tensor y)
    {
        using var scope = NewDisposeScope();
        return (x.to_type(float64) * y.to_type(float64)).sum().MoveToOuterDisposeScope();
    }

    private void Write(Func<Tensor> value) => Change(() => Tensor.copy_(value()));

    // TorchSharp does not keep a tensor alive while libtorch works on it. The closure refers to the operands until their kernels end,
    // and the scope to everything that they make.
    private static void Change(Action kernels)
    {
        using var scope = NewDisposeScope();
        using var quiet = no_grad();
        kernels();
        GC.KeepAlive(kernels);
    }

    private static double Number(Func<Tensor> value)
    {
        using var scope = NewDisposeScope();
        using var quiet = no_grad();
        var number = value().item<double>();
        GC.KeepAlive(value);
        return number;
    }
}
