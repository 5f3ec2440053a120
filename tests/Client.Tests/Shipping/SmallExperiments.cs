using Parquet.Serialization;

namespace Starling.Client.Tests.Shipping;

/// <summary>Experiments of one round, one for each kind that a section of the experiment file knows.</summary>
internal static class SmallExperiments
{
    private const int Samples = 20;

    // A PNG file.
    private const string OnePixel =
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==";

    /// <summary>Writes one for each kind of model but <c>torchscript</c> and <c>external</c>, which need a file, and <c>gpt</c>, which goes with its source.</summary>
    /// <returns>The names of the files.</returns>
    public static string[] OfModels(TempFolder folder)
    {
        WriteSamples(folder["sequences.npz"], 80);
        WriteSamples(folder["pictures.npz"], 1, 16, 16);
        WriteSamples(folder["games.npz"], 6);
        return [.. Catalogue.BuiltIn.Models.Select(model => model.Name).Where(name => name is not ("torchscript" or "external" or "gpt")).Select(name => Write(
            folder, name, $"{{ source: npz, path: {name switch { "char-lstm" => "sequences", "game" => "games", _ => "pictures" }}.npz, clients: 2, normalise: false }}",
            name switch { "mlp" => "{ kind: mlp, hidden: [4] }", "subspace" => "{ kind: subspace, components: 2 }", _ => $"{{ kind: {name} }}" }))];
    }

    /// <summary>
    /// Writes one for each source of data but <c>external</c>, which has no samples. What other sources would fetch lies in the folder, too.
    /// </summary>
    /// <returns>The names of the files.</returns>
    public static string[] OfSources(TempFolder folder) => [.. Catalogue.BuiltIn.Sources.Select(source => source.Name).Where(name => name != "external")
        .Select(name => Write(folder, $"from-{name}", $"{{ source: {name}{DataOf(folder, name)} }}", name == "text" ? "{ kind: gpt }" : "{ kind: linear }"))];

    /// <summary>Writes one.</summary>
    /// <returns>The name of the file.</returns>
    public static string Write(TempFolder folder, string name, string data, string model)
    {
        folder.Write($"{name}.yaml", $$"""
            rounds: 1
            data: {{data}}
            model: {{model}}
            local: { steps: 1, batch_size: 2, learning_rate: 0.01 }
            algorithm: { name: fedavg }
            """);
        return $"{name}.yaml";
    }

    // Writes the data of a source; returns the keys that it needs.
    private static string DataOf(TempFolder folder, string source)
    {
        var rows = Enumerable.Range(0, Samples).ToArray();
        switch (source)
        {
            case "digits" or "synthetic":
                return ", clients: 2";
            case "csv":
                folder.Write("data.csv", $"a,b,label\n{string.Concat(rows.Select(i => $"{i},{i % 3},{i % 2}\n"))}");
                return ", path: data.csv, clients: 2";
            case "text":
                folder.Write("data.txt", string.Join(" and ", rows));
                return ", path: data.txt, context: 8, clients: 2";
            case "libsvm":
                folder.Write("data.svm", string.Concat(rows.Select(i => $"{i % 2} 1:{i} 2:{i % 3}\n")));
                return ", path: data.svm, clients: 2";
            case "npz":
                WriteSamples(folder["data.npz"], 2);
                return ", path: data.npz, clients: 2";
            case "federated-npz":
                WriteClients(folder["clients.npz"]);
                return ", path: clients.npz";
            case "leaf":
                folder.Write("leaf.json", """{ "users": ["a", "b"], "user_data": { "a": { "x": [[1, 2], [3, 4]], "y": [0, 1] }, "b": { "x": [[5, 6], [7, 8]], "y": [0, 1] } } }""");
                return ", path: leaf.json";
            case "parquet":
                using (var file = File.Create(folder["data.parquet"]))
                    ParquetSerializer.SerializeAsync(rows.Select(i => new { a = i / 2.0, label = i % 2 }), file).GetAwaiter().GetResult();
                return ", path: data.parquet, clients: 2";
            case "images":
                foreach (var name in rows.Select(i => $"pictures/{(i % 2 == 0 ? "cat" : "dog")}/{i}.png"))
                {
                    Directory.CreateDirectory(Path.GetDirectoryName(folder[name])!);
                    folder.Write(name, Convert.FromBase64String(OnePixel));
                }

                return ", path: pictures, clients: 2";
            case "mnist" or "fashion-mnist":
                foreach (var (part, samples) in ((string, int)[])[("train", 60_000), ("t10k", 10_000)])
                {
                    WriteZeros(folder, $"{source}/{part}-images-idx3-ubyte", [0, 0, 8, 3, .. BigEndian(samples), .. BigEndian(28), .. BigEndian(28)], samples * 784);
                    WriteZeros(folder, $"{source}/{part}-labels-idx1-ubyte", [0, 0, 8, 1, .. BigEndian(samples)], samples);
                }

                return ", clients: 2";
            case "cifar10":
                foreach (var batch in (string[])["data_batch_1", "data_batch_2", "data_batch_3", "data_batch_4", "data_batch_5", "test_batch"])
                    WriteZeros(folder, $"cifar10/cifar-10-batches-bin/{batch}.bin", [], 10_000 * 3073);
                return ", clients: 2";
            case "cifar100":
                WriteZeros(folder, "cifar100/cifar-100-binary/train.bin", [], 50_000 * 3074);
                WriteZeros(folder, "cifar100/cifar-100-binary/test.bin", [], 10_000 * 3074);
                return ", clients: 2";
            case "svhn":
                PublishedFiles.WriteSvhn(folder.Path, 1, 2, 3, 10);
                return ", clients: 2";
            case "emnist":
                PublishedFiles.WriteEmnist(folder.Path, "balanced", 0, 1, 2, 46);
                return ", clients: 2";
            default:
                throw new InvalidOperationException($"Write a small file for source {source} here.");
        }
    }

    // Whole numbers, which may stand for characters.
    private static void WriteSamples(string path, params int[] shape)
    {
        using var npz = new NpzWriter(path);
        Add(npz, "", shape);
        npz.Complete();
    }

    private static void WriteClients(string path)
    {
        using var npz = new NpzWriter(path);
        Add(npz, "client0_", 2);
        Add(npz, "client1_", 2);
        npz.Complete();
    }

    private static void Add(NpzWriter npz, string prefix, params int[] shape)
    {
        var size = shape.Aggregate((a, b) => a * b);
        npz.Add<float>($"{prefix}X", [Samples, .. shape], [.. Enumerable.Range(0, Samples * size).Select(i => (float)(i % 79))]);
        npz.Add<long>($"{prefix}y", [Samples], [.. Enumerable.Range(0, Samples).Select(i => (long)i)]);
    }

    // Such a file takes no room on most disks.
    private static void WriteZeros(TempFolder folder, string name, byte[] head, int length)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(folder[name])!);
        using var file = File.Create(folder[name]);
        file.Write(head);
        file.SetLength(head.Length + length);
    }

    private static byte[] BigEndian(int value) => [(byte)(value >> 24), (byte)(value >> 16), (byte)(value >> 8), (byte)value];
}
