using static TorchSharp.torch;

namespace Starling.Training.Tests.Devices;

/// <summary>
/// TorchSharp does not keep the Scalars that it makes of numbers alive during native calls. With a thread that collects all the time, about one
/// call in 20,000 fails where the number is given directly: the same test with x.mul_(2f) in place of x.TimesInPlace(2).
/// </summary>
[Slow]
public sealed class ScalarLifetimeTests
{
    private const int Operations = 500_000, Checks = 1000;
    private static readonly float[] _start = [1, -2, 0.5f, 3];

    [Fact]
    public void NumberOperations_BesideAThreadThatCollects_NeitherFailNorChangeABit()
    {
        using var x = tensor(_start);
        using var y = tensor(_start);
        using var quiet = no_grad();

        WhileCollecting(6, () =>
        {
            // Exact in float32, and back where it began.
            x.TimesInPlace(2).PlusInPlace(3f).TimesInPlace(0.5f).PlusInPlace(-1.5f).PlusScaledInPlace(0.25f, y).PlusScaledInPlace(-0.25f, y);
        }, () => x.data<float>().ToArray());
    }

    [Long]
    [Fact]
    public void VectorOperations_BesideAThreadThatCollects_NeitherFailNorChangeABit()
    {
        VectorStorage x = TestDevice.Tensors.Place(_start).Storage, y = TestDevice.Tensors.Place(_start).Storage;

        WhileCollecting(5, () =>
        {
            x.AddScaled(0.5f, y);
            x.Affine(2, x, -1);
            x.Combine(0.5f, x, -0.5f, y);
            x.AddScaled(1, x);
            x.Affine(0.5f, x, 0.5f);
        }, () =>
        {
            var values = new float[x.Length];
            x.CopyToHost(values);
            return values;
        });
    }

    private static void WhileCollecting(int perRound, Action round, Func<float[]> values)
    {
        var (rounds, ended) = (0, false);
        var collector = new Thread(() =>
        {
            while (!Volatile.Read(ref ended))
            {
                // A thread that collects without a pause can keep the other one, which waits for the end of each collection, from ever running.
                var seen = Volatile.Read(ref rounds);
                GC.Collect(0);
                SpinWait.SpinUntil(() => Volatile.Read(ref rounds) != seen || Volatile.Read(ref ended));
            }
        });
        collector.Start();
        try
        {
            for (var check = 0; check < Checks; check++)
            {
                for (var i = 0; i < Operations / perRound / Checks; i++)
                {
                    round();
                    Interlocked.Increment(ref rounds);
                }

                Assert.Equal(_start, values());
            }
        }
        finally
        {
            Volatile.Write(ref ended, true);
            collector.Join();
        }
    }
}
