namespace Starling.Testing;

/// <summary>Damages a file in ways that a seed determines.</summary>
public static class FileMutations
{
    /// <summary>Returns 300 damaged copies, or as many as STARLING_TEST_MUTATIONS says.</summary>
    public static IEnumerable<byte[]> Create(byte[] original)
    {
        var count = int.TryParse(Environment.GetEnvironmentVariable("STARLING_TEST_MUTATIONS"), out var wanted) ? wanted : 300;
        for (var seed = 0; seed < count; seed++)
        {
            var random = new Random(seed);
            var once = Mutate(original, random);
            yield return seed % 2 == 0 || once.Length == 0 ? once : Mutate(once, random);
        }
    }

    private static byte[] Mutate(byte[] bytes, Random random)
    {
        var start = random.Next(bytes.Length);
        var end = Math.Min(bytes.Length, start + random.Next(1, 12));
        return random.Next(6) switch
        {
            0 => bytes[..start],
            1 => [.. bytes[..start], .. bytes[end..]],
            2 => [.. bytes[..end], .. bytes[start..]],
            3 => [.. bytes[..start], (byte)random.Next(256), .. bytes[(start + 1)..]],
            _ => [.. bytes[..start], bytes[random.Next(bytes.Length)], .. bytes[(start + 1)..]],
        };
    }
}
