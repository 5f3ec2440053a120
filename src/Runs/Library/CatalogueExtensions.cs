using Starling.Training.TorchModules;
using static TorchSharp.torch;

namespace Starling;

/// <summary>Adds TorchSharp models, datasets and tasks to a catalogue, so that experiment files can name them.</summary>
public static class CatalogueExtensions
{
    /// <summary>Returns a copy of the catalogue with a classifier or a regression model.</summary>
    /// <remarks>For options or a custom loss, use <see cref="TorchModule.CreateKind"/>, which also describes the shapes.</remarks>
    /// <param name="catalogue">The catalogue, which is not changed.</param>
    /// <param name="name">The value of <c>model.kind</c> that selects the model.</param>
    /// <param name="create">Returns a new float32 module on the CPU. It is called several times, under the experiment's seed.</param>
    /// <exception cref="ArgumentException">The name is empty or already taken.</exception>
    /// <example>
    /// <code>
    /// var catalogue = Catalogue.BuiltIn.AddModel("net", task => nn.Sequential(nn.Flatten(), nn.Linear(64, task.Outputs)));
    /// var run = Runner.Load("experiment.yaml", ["model.kind=net"], catalogue).Run();
    /// </code>
    /// </example>
    public static Catalogue AddModel(this Catalogue catalogue, string name, Func<ModelTask, nn.Module<Tensor, Tensor>> create)
    {
        ArgumentNullException.ThrowIfNull(catalogue);
        ArgumentNullException.ThrowIfNull(create);
        var model = TorchModule.CreateKind(name, (_, task) => create(task)) with { WrappedCode = [create] };
        return AddModelKind(catalogue, model);
    }

    /// <summary>Returns a copy of the catalogue with a dataset for classifiers, including the built-in ones.</summary>
    /// <remarks>
    /// A sample has two fields: the label, and an input. An input of shape (channels, height, width) is an image, and any other is
    /// flattened. The samples are read as for <see cref="AddTask"/>.
    /// </remarks>
    /// <param name="catalogue">The catalogue, which is not changed.</param>
    /// <param name="name">The value of <c>data.source</c> that selects the dataset.</param>
    /// <param name="data">The samples. The caller keeps them open for as long as it uses the catalogue.</param>
    /// <param name="test">The test samples. The default, null, holds out <c>data.test_fraction</c> of the samples.</param>
    /// <param name="label">The field with the class, which is one integer from 0.</param>
    /// <exception cref="ArgumentException">The name is empty or already taken.</exception>
    /// <example>
    /// <code>
    /// var catalogue = Catalogue.BuiltIn.AddDataset("photos", new Photos("train"), test: new Photos("test"));
    /// var run = Runner.Load("experiment.yaml", ["data.source=photos"], catalogue).Run();
    /// </code>
    /// </example>
    public static Catalogue AddDataset(
        this Catalogue catalogue, string name, utils.data.Dataset data, utils.data.Dataset? test = null, string label = "label")
    {
        ArgumentNullException.ThrowIfNull(catalogue);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(data);
        ArgumentNullException.ThrowIfNull(label);
        return AddSource(catalogue, new(name, data, test, label));
    }

    /// <summary>Returns a copy of the catalogue with a task: any module, with its own samples and loss.</summary>
    /// <remarks>
    /// An experiment selects it with both <c>data.source</c> and <c>model.kind</c>, and reports losses but no accuracy. The samples are
    /// read once, under a fixed seed, so a random transform is applied only once. They are kept in memory as float32. Loading an experiment
    /// throws an <see cref="InputException"/> if they do not fit, differ in shape, or have integers beyond 2^24.
    /// </remarks>
    /// <typeparam name="T">The type of the module.</typeparam>
    /// <param name="catalogue">The catalogue, which is not changed.</param>
    /// <param name="name">The value of <c>data.source</c> and of <c>model.kind</c>.</param>
    /// <param name="create">Returns a new float32 module on the CPU. It is called several times, under the experiment's seed.</param>
    /// <param name="data">The samples. The caller keeps them open for as long as it uses the catalogue.</param>
    /// <param name="loss">
    /// Returns the loss of each sample, shape (n). Further dimensions are averaged.
    /// The batch has the fields of the samples, stacked to shape (n, …) on the module's device.
    /// </param>
    /// <param name="test">The test samples. The default, null, holds out <c>data.test_fraction</c> of the samples.</param>
    /// <param name="label">The field with one integer from 0, which partitions such as <c>dirichlet</c> use. The default is none.</param>
    /// <exception cref="ArgumentException">The name is empty or already taken.</exception>
    /// <example>
    /// <code>
    /// var catalogue = Catalogue.BuiltIn.AddTask("autoencoder", () => new Autoencoder(), new Photos("train"),
    ///     (net, batch) => (net.call(batch["data"]) - batch["data"]).square().mean([1, 2, 3]), label: "label");
    /// </code>
    /// </example>
    public static Catalogue AddTask<T>(
        this Catalogue catalogue, string name, Func<T> create, utils.data.Dataset data, Func<T, Dictionary<string, Tensor>, Tensor> loss,
        utils.data.Dataset? test = null, string? label = null)
        where T : nn.Module
    {
        ArgumentNullException.ThrowIfNull(catalogue);
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(create);
        ArgumentNullException.ThrowIfNull(data);
        ArgumentNullException.ThrowIfNull(loss);
        var source = new TorchSource(name, data, test, label);
        return AddModelKind(AddSource(catalogue, source), TorchTask.CreateKind(name, create, source, loss));
    }

    private static Catalogue AddModelKind(Catalogue catalogue, ModelKind model)
    {
        var extended = catalogue with { Models = [.. catalogue.Models, model] };
        RequireUnique(extended.Models, model.Name, "model");
        return extended;
    }

    private static Catalogue AddSource(Catalogue catalogue, TorchSource source)
    {
        var kind = source.CreateKind();
        var extended = catalogue with { Sources = [.. catalogue.Sources, kind] };
        RequireUnique(extended.Sources, kind.Name, "data source");
        return extended;
    }

    private static void RequireUnique(IEnumerable<Kind> kinds, string name, string noun)
    {
        if (Catalogue.ListRepeatedNames(kinds).Contains(name))
            throw new ArgumentException($"The catalogue already has a {noun} named '{name}'; choose another name.", nameof(name));
    }
}
