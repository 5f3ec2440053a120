namespace Starling.Algorithms.Randomness;

/// <summary>What a random stream is for. The numbers are part of every random address: never reuse or renumber one.</summary>
public enum Purpose
{
    /// <summary>Initial parameters of the model.</summary>
    Initialisation = 1,

    /// <summary>Which samples are held out as the test set.</summary>
    TestSplit = 2,

    /// <summary>Which samples are kept by <c>train_samples</c>.</summary>
    TrainSubset = 3,

    /// <summary>Which client holds which sample.</summary>
    Partition = 4,

    /// <summary>Noise added to a client's features.</summary>
    FeatureNoise = 5,

    /// <summary>Samples of a synthetic data set.</summary>
    Synthetic = 6,

    /// <summary>Who takes part in a round.</summary>
    Participation = 7,

    /// <summary>The order of a client's samples in a round.</summary>
    Batches = 8,

    /// <summary>A client's or the server's randomised compressor.</summary>
    Compression = 9,

    /// <summary>Edges of a random graph.</summary>
    Topology = 10,

    /// <summary>Which clients estimate the training loss.</summary>
    EvaluationSample = 11,

    /// <summary>How long a client computes.</summary>
    Compute = 12,

    /// <summary>How long a message is on its way.</summary>
    Latency = 13,

    /// <summary>When a client's device can take part.</summary>
    Availability = 14,

    /// <summary>Which messages and dispatches are lost.</summary>
    Loss = 15,

    /// <summary>Who is dispatched next in an asynchronous schedule.</summary>
    Selection = 16,

    /// <summary>Noise of differential privacy.</summary>
    Privacy = 17,

    /// <summary>The order in which samples are learned from, by difficulty.</summary>
    Curriculum = 18,

    /// <summary>What an attacker sends.</summary>
    Attack = 19,

    /// <summary>Which updates a robust aggregation averages before it compares them.</summary>
    Bucketing = 20,

    /// <summary>Which nodes exchange their models next, and when.</summary>
    Exchange = 21,

    /// <summary>Where a model that goes from client to client goes next.</summary>
    Walk = 22,

    /// <summary>Whether clients communicate after a local step.</summary>
    Coin = 23,

    /// <summary>Directions in which losses are compared.</summary>
    Directions = 24,

    /// <summary>Where training samples start before they are moved against the model.</summary>
    Perturbation = 25,

    /// <summary>Which of a client's samples belong to the upper level of a problem with two.</summary>
    UpperSplit = 26,

    /// <summary>Random features, by which functions become numbers.</summary>
    Features = 27,

    /// <summary>Points near the model whose losses are asked for.</summary>
    Queries = 28,

    /// <summary>Which training samples are left out to choose hyperparameters by.</summary>
    Validation = 29,

    /// <summary>Which nodes meet in a round.</summary>
    Pairing = 30,

    /// <summary>How the images of a batch are mirrored and shifted.</summary>
    Augment = 31,

    /// <summary>The order of a client's samples in the steps of its personal part alone.</summary>
    PersonalSteps = 32,

    /// <summary>What a client in Python draws.</summary>
    Python = 33,

    /// <summary>The projections of the labels that the hidden layers of tpSGD learn towards.</summary>
    Targets = 36,

    /// <summary>Whether an element of a secure sum is rounded up or down.</summary>
    Rounding = 40,

    /// <summary>Which simulated clients are neighbours in a secure sum.</summary>
    Ring = 41,

    /// <summary>The candidates of power-of-choice.</summary>
    Candidates = 45,

    /// <summary>The participants that Oort draws.</summary>
    Oort = 46,

    /// <summary>Initial parameters of the further models of clustered federated learning.</summary>
    Clusters = 47,

    /// <summary>The order in which clients get the widths of sub-models.</summary>
    Widths = 50,

    /// <summary>The order in which clients are assigned to <c>data.groups</c>.</summary>
    Groups = 51,

    /// <summary>The message that a Python algorithm makes for one client.</summary>
    Message = 52,

    /// <summary>The adaptation of a personal model for an evaluation.</summary>
    PersonalModel = 53,

    /// <summary>The order in which <c>evaluation.node_samples</c> assigns the test samples to nodes.</summary>
    NodeSamples = 54,

    /// <summary>How many of its epochs or steps a client completes.</summary>
    PartialWork = 55,

    /// <summary>Which client sits on which node with <c>topology.placement</c>.</summary>
    Placement = 56,

    /// <summary>Which client gets which shard with <c>data.order: random</c>.</summary>
    DataOrder = 57,

    /// <summary>Which clients attack with <c>attack.count</c>.</summary>
    Attackers = 58,
}
