namespace Starling.Algorithms.Compatibility;

/// <summary>A behaviour of new runs that some other runs lack. Each comment says what happens without the rule.</summary>
internal enum Rule
{
    LaterChecks,            // What a later version began to reject gets a note, and not an error.
    RecordsKeys,            // The keys `corrections` and `fitted` stay as they were stored.
    AlignsInputs,           // The model in model.init sets no key of the data section.
    NotesUnknownInputs,     // No note says what is unknown about the model in model.init.
    NativeResNet,           // resnet18-gn without cpu_backend runs on libtorch.
    CycleGap,               // The spectral gap of a cycle of P graphs is 1 − λ^(1/P).
    WindowGap,              // That gap is (1 − λ)/P however long the cycle is, and a resampled graph has none.
    Float32Metrics,         // The reported metrics of an MLP come from a forward pass in float64.

    KnownReading,           // The stored hash of the data tells which of the rules in this group the run has.
    ArchiveNames,           // Names in a zip archive that are not UTF-8 stay unreadable.
    ComposedNames,          // Names that differ only in their Unicode composition are different classes or clients.
    ExifOrientation,        // Images are not turned upright.
    PandasColumns,          // The index, dates and periods of a Parquet table are features.
    ParquetTimes,           // Its durations and legacy times are features.
    ExactFeatures,          // Features are rounded to float32 before they are normalised.
    PortableScalars,        // A task's NumPy scalars are hashed as NumPy 2 prints them.

    CreatesGraphs,          // A module runs natively only if its graph was submitted.
    TranslatesModules,      // A module without cpu_backend stays in Python.
    TranslatesAllModules,   // It stays in Python if it has its own loss, or if the algorithm is written in Python.
    ChoosesBackend,         // A resolved file keeps its `cpu_backend: native`.
    PyTorchSemantics,       // A module without python_semantics has version 1 of them.
    TaskMethods,            // Only the optional methods in task_methods are used.

    CurrentWorkers,         // Python workers behave as in version 2.
    SeededWorkers,          // They seed only PyTorch, leave an algorithm's `server` unseeded, and do not follow moved parameters.
    RejectsHiddenState,     // State that Starling would lose gets a note, and not an error.
    RepeatsCalls,           // The check for such state repeats no call.
    CompressorChecks,       // Hidden state of a Python compressor gets a note, and not an error.
    GpuChecksums,           // Vectors on a GPU are copied to the host for the state hash.
    DistinctBatches,        // A second pass over f.batches() counts as training, even if it computes no gradient.
    ReportsServerState,     // output.state saves nothing of a Python algorithm's server.

    // All rules from here on are corrections. Resolved files list them in kebab case, so their names must never change.
    DownlinkFeedback,       // The compression error of downloads is fed back twice.
    UplinkFeedback,         // Some algorithms feed the compression error of uploads back twice.
    StaleStates,            // Staleness weights also scale the server's mean of the client states.
    TrackerShares,          // With absent nodes on an asymmetric graph, the trackers lose the mean gradient.
    HonestNodes,            // The metrics of nodes include the attackers' models.
    ShuffledWidths,         // A client's width follows from its index.
    ShuffledGroups,         // A client's group follows from its index.
    EdgeProbability,        // Resampled Erdős–Rényi graphs are drawn until they are connected.
    GraphHeader,            // The columns of an edge list are read by position, whatever its header.
    TaskEvaluation,         // Some tasks have no test metrics, or get the wrong inputs or buffers for them.
    PythonOptions,          // The __init__ of a task or algorithm sees the defaults of its options.
    CountedGradients,       // Simulated time relies on a plug-in's declared passes.
    CudnnConvolutions,      // Built-in CNNs do not use cuDNN.
    HeldOutFiles,           // A test file in the directory of training files is trained on.
    TaskDropout,            // Two gradients of one batch of a translated task see different dropout masks.
    AdapterStart,           // Adapters start at other values on the native kernels than in Python.
    ModuleConstruction,     // Shared weights, derived buffers and initialisation from the first batch differ from PyTorch's.
    LentModule,             // f.gradient, f.train and f.loss can overwrite the module from f.model.
    AbsentNodes,            // The mean model includes external nodes that were dropped.
    ProbabilityOutputs,     // Metrics take a model's probabilities for logits.
    PersonalData,           // A Python algorithm's method `personal` is ignored if it takes f.
    LossScores,             // Some classifiers with their own loss have no accuracy.
    LossSampling,           // data.loss_samples takes a fixed stride from each client's first sample.
    ShuffledNodes,          // A client's place in a built-in graph follows from its index, although its data does too.
    CompleteRounds,         // A round that lacks a site's evaluation can be the best one, or end the run.
}
