using TorchSharp;

namespace Starling.Training.Models;

/// <summary>What a data set asks of a model.</summary>
/// <param name="Features">Features of a sample.</param>
/// <param name="Classes">Number of classes; 0 for real targets.</param>
/// <param name="Image">How the features form an image, or null.</param>
public sealed record InputShape(int Features, int Classes, ImageShape? Image)
{
    /// <summary>Whether features are tokens, and the model scores the successor of each among the classes.</summary>
    internal bool IsText { get; init; }

    /// <summary>The shape of a data set.</summary>
    public static InputShape Of(Dataset data) => new(data.Features, data.Classes, data.Image) { IsText = data.IsText };
}

/// <summary>A model for given inputs: the layout of its parameters, their initial values, and the network that computes with it.</summary>
/// <param name="Layout">Names and shapes of the parameters, in PyTorch's order.</param>
/// <param name="Initial">How each tensor of the layout begins.</param>
/// <param name="Path">"closed form" or "autograd": which objective path computes it, a fixed rule of the kind.</param>
/// <param name="CreateNetwork">Makes a network with buffers of its own, for one thread.</param>
public sealed record Architecture(
    ParameterLayout Layout, IReadOnlyList<InitialValues> Initial, string Path, Func<INetwork> CreateNetwork)
{
    /// <summary>
    /// Where features are numbers of characters or words, how many of them there are; 0, the default: features may be any numbers.
    /// </summary>
    public int Vocabulary { get; init; }

    /// <summary>
    /// What the bits of its results depend on beside Starling's own arithmetic, where that is not torch in this process; else null.
    /// </summary>
    internal string? Dependencies { get; init; }

    /// <summary>
    /// Section <c>model</c> of the experiment as external clients are told it, where they know the model by another name; else null.
    /// </summary>
    internal string? ClientSection { get; init; }

    /// <summary>Whether its networks tell the gradient by their inputs, where these are any numbers.</summary>
    internal bool HasInputGradients { get; init; }

    /// <summary>Names of the tensors that the model itself marks as not to be trained.</summary>
    internal IReadOnlyList<string> Frozen { get; init; } = [];

    /// <summary>The layers that its networks show.</summary>
    internal Layer[] Layers { get; init; } = [];

    /// <summary>Whether a tensor among all of a state dict adds nothing to the parameters; null: there are no such.</summary>
    internal Func<SafeTensor, IReadOnlyList<SafeTensor>, bool>? IsRedundant { get; init; }

    /// <summary>A term of the training objective beside the loss of the samples; null: none.</summary>
    public Regulariser? Regulariser { get; init; }

    /// <summary>The problem, where it has two levels: then a direction stands in place of the gradient. Null: it has one.</summary>
    internal TwoLevels? Levels { get; init; }

    /// <summary>
    /// Writes the model with given parameters, shape (d), into a file that PyTorch loads; null, the default: only Starling has its code.
    /// </summary>
    public Action<string, float[]>? WriteModule { get; init; }

    /// <summary>Requires that samples hold what the model takes.</summary>
    /// <exception cref="InputException">A feature is no number of the <see cref="Vocabulary"/>.</exception>
    public void Check(Dataset samples)
    {
        var row = new float[samples.Features];
        for (var sample = 0; Vocabulary > 0 && sample < samples.Count; sample++)
        {
            samples.Gather([sample], row);
            if (Array.FindIndex(row, value => !(value >= 0 && value < Vocabulary && value == MathF.Floor(value))) is >= 0 and var wrong)
            {
                throw new InputException(
                    $"data: sample {sample} has {row[wrong]} as feature {wrong}, and the model takes whole numbers from 0 to "
                    + $"{Vocabulary - 1}, one per character; number the characters so.");
            }
        }
    }
}

/// <summary>The loss of one sample.</summary>
public enum LossKind
{
    /// <summary>−log softmax(z)[label].</summary>
    CrossEntropy,

    /// <summary>log(1 + exp(−b z)) with b = +1 for class 1 and −1 for class 0: logistic regression with one output.</summary>
    Logistic,

    /// <summary>½(z − target)², one output.</summary>
    HalfSquaredError,
}

/// <summary>A kind of model.</summary>
/// <param name="Name">The word in the experiment file.</param>
/// <param name="Summary">What it is, in one line.</param>
/// <param name="Options">Its options, in the order of the resolved file.</param>
/// <param name="Create">Makes the model from its options for what the experiment and its data ask.</param>
public sealed record ModelKind(
    string Name, string Summary, IReadOnlyList<Option> Options, Func<OptionValues, ModelTask, Architecture> Create)
    : Kind<Architecture, ModelTask>(Name, Summary, Options, Create)
{
    /// <summary>Whether it takes images, so that samples that are none are refused when they are read. The default is false.</summary>
    public bool NeedsImages { get; init; }

    /// <summary>Whether a model brings its first parameters, as <c>model.init: stored</c> says. The default is false.</summary>
    public bool HasOwnStart { get; init; }

    /// <summary>Whether it can be trained on <c>source: text</c>. The default is false.</summary>
    internal bool ReadsText { get; init; }

    /// <summary>Whether vectors stay in host memory, whatever <c>device</c> says. The default is false.</summary>
    internal bool StaysOnHost { get; init; }

    /// <summary>
    /// Whether it brings its loss, so that <c>model.loss</c> is not looked at and there is no accuracy. The default is false.
    /// </summary>
    internal bool HasOwnLoss { get; init; }

    /// <summary>
    /// Whether it answers with an operator where others have a gradient, so that samples and clients have no losses to compare. The default
    /// is false.
    /// </summary>
    internal bool IsOperator { get; init; }
}

/// <summary>What an experiment and its data ask of a model, beside its own options.</summary>
/// <param name="Input">What the data set is.</param>
/// <param name="Loss">The loss.</param>
/// <param name="Target">Where it is computed: in host memory by closed forms where there is one, else by autograd.</param>
/// <param name="Bias">Whether linear layers have a bias. The default is true.</param>
public sealed record ModelTask(InputShape Input, LossKind Loss, ComputeTarget Target, bool Bias = true)
{
    /// <summary>Number of outputs: one per class, or one.</summary>
    public int Outputs => Networks.Loss.Outputs(Loss, Input.Classes);

    /// <summary>Makes a model.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="options">Its options.</param>
    /// <exception cref="InputException">It does not fit the data.</exception>
    public Architecture Create(ModelKind kind, OptionValues options)
    {
        if (!kind.HasOwnLoss)
            CheckLoss();
        try
        {
            return kind.Create(options, this);
        }
        catch (OverflowException)
        {
            throw new InputException(
                $"model: it has more than {int.MaxValue} parameters for {Input.Features} features; make its layers narrower.");
        }
    }

    /// <summary>A model that torch differentiates: <paramref name="forward"/> is all that is written of it.</summary>
    /// <param name="layout">Names and shapes of the parameters.</param>
    /// <param name="fanIn">For each tensor of the layout, the inputs of its layer: initial values are uniform on ±1/√fan_in.</param>
    /// <param name="forward">The outputs, shape (rows, <see cref="Outputs"/>), from inputs and parameters.</param>
    public Architecture ByTorch(ParameterLayout layout, int[] fanIn, ForwardPass forward) =>
        ByTorch(layout, Initialiser.Uniform(fanIn), forward);

    /// <summary>The same with initial values of any kind, one for each tensor of the layout.</summary>
    public Architecture ByTorch(ParameterLayout layout, IReadOnlyList<InitialValues> initial, ForwardPass forward) =>
        ByTorch(layout, initial, device => TorchModel.Of(layout, forward, device));

    /// <summary>A model that torch differentiates, made of its modules.</summary>
    /// <param name="layout">Names and shapes of the parameters.</param>
    /// <param name="initial">How each tensor of the layout begins.</param>
    /// <param name="create">Makes the model on a device, for one thread.</param>
    internal Architecture ByTorch(ParameterLayout layout, IReadOnlyList<InitialValues> initial, Func<torch.Device, TorchModel> create) =>
        new(layout, initial, "autograd", () => new TorchNetwork(layout, Input.Features, create, Loss, Target.Device, Input.IsText))
        {
            HasInputGradients = true,
            Layers = [Layer.Outputs],
        };

    /// <summary>A model that torch computes: a body and a last linear layer. Callers name no type of TorchSharp, which loads it.</summary>
    [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
    internal Architecture WithHead(ParameterLayout layout, IReadOnlyList<InitialValues> initial, ForwardPass body, bool bias) =>
        ByTorch(layout, initial, device => TorchModel.Of(layout, body, device).WithHead(bias));

    /// <summary>Refuses <c>bias: false</c> for a model whose layers are as they are.</summary>
    /// <exception cref="InputException">That is what the experiment says.</exception>
    internal void RequireBias(string kind)
    {
        if (!Bias)
            throw new InputException($"model.bias: which layers of {kind} have a bias cannot be changed; leave the key out.");
    }

    private void CheckLoss()
    {
        if (Loss != LossKind.HalfSquaredError && Input.Classes < 1)
        {
            throw new InputException(
                "model.loss: cross_entropy and logistic need class labels, but the data set has numbers as labels; "
                    + "give data with classes.");
        }

        if (Loss == LossKind.Logistic && Input.Classes != 2)
            throw new InputException($"model.loss: logistic is for 2 classes, and the data have {Input.Classes}; use cross_entropy.");
    }
}
