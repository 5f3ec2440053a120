namespace Starling.Simulation.Tests.Experiments.Reading;

/// <summary>The features that <see cref="Combinations"/> combines. Each has a name and overrides, separated by |.</summary>
internal static class Features
{
    private const string Devices = "devices={ kind: constant, per_sample: 1ms }";
    private const string Network = Devices + " | network={ kind: constant, up: 1Mbit, down: 1Mbit }";

    private const string Table =
        $$"""
        plain | seed=1
        up | compression.up={ kind: top_k, k: 5 }
        up-feedback | compression.up.error_feedback=true
        up-unbiased | compression.up={ kind: rand_k, k: 5, unbiased: true }
        down | compression.down={ kind: sign, error_feedback: true }
        down-unbiased | compression.down={ kind: rand_k, k: 5, unbiased: true }
        uniform | participation={ kind: uniform, count: 4 }
        uniform-two | participation={ kind: uniform, count: 2 }
        bernoulli | participation={ kind: bernoulli, probability: 0.5 }
        by-labels | participation={ kind: bernoulli, min: 0.1, mean: 0.5, label_alpha: 1 }
        markov | participation={ kind: markov, probability: 0.5 }
        cyclic | participation={ kind: cyclic, probabilities: [1, 1, 1, 1, 1, 0.5] }
        replayed | participation={ kind: trace, path: file }
        difficulty | participation={ kind: difficulty }
        difficulty-uniform | participation={ kind: difficulty, then: { kind: uniform, count: 2 } }
        power-of-choice | participation={ kind: power-of-choice, count: 4 }
        oort | participation={ kind: oort, count: 4 }
        walk | participation={ kind: walk }
        ring | topology={ kind: ring }
        placed | topology={ kind: ring, placement: mixed }
        isolated | topology={ kind: isolated }
        pairs | topology={ kind: pairs }
        one-peer | topology={ kind: one-peer-exponential }
        redrawn | topology={ kind: random-regular, degree: 3, redraw_every: 2 }
        directed | topology={ kind: edges, path: file, directed: true }
        sequence | topology={ kind: sequence, path: file }
        hierarchy | hierarchy={ edge_servers: 2, cloud_every: 2 }
        equal-weights | algorithm.weighting=uniform
        inverse-weights | algorithm.weighting=inverse_probability
        mean | aggregation={ kind: mean }
        bucketing | aggregation.bucketing=2
        median | aggregation={ kind: median }
        krum | aggregation={ kind: krum, attackers: 1 }
        multi-krum | aggregation={ kind: multi_krum, attackers: 1, select: 6 }
        sign-flip | attack={ kind: sign_flip, count: 1 }
        label-flip | attack={ kind: label_flip, count: 1 }
        alie | attack={ kind: alie, z: 1, count: 1 }
        ipm | attack={ kind: ipm, clients: [5] }
        dp-sgd | local.privacy={ kind: dp_sgd, clip: 1, target_epsilon: 1, delta: 0.001 }
        dp-sgd-unaccounted | local.privacy={ kind: dp_sgd, clip: 1, noise_multiplier: 1, accounting: none, noise: { path: file } }
        spider | local.privacy={ kind: spider, clip: 1, smoothness: 1, target_epsilon: 1, delta: 0.001 }
        dicesgd | local.privacy={ kind: dicesgd, clip: 1, error_clip: 1, noise_multiplier: 1, accounting: none }
        secure | secure_aggregation={}
        secure-drop-out | secure_aggregation={ drop_out: 0.1, max_samples: 999 }
        external | data.external_clients=3
        only-external | data={ source: external, features: 64, classes: 10, external_clients: 6 }
        min-clients | federation.min_clients=2
        max-norm | federation.max_update_norm=5
        steps | local.steps=5
        epochs | local={ epochs: 1, batch_size: full, learning_rate: 0.05 }
        batches | local.batch_size=8
        momentum | local.momentum=0.5
        weight-decay | local.weight_decay=0.1
        clip | local.clip_norm=1
        rate-decay | local.learning_rate_decay=0.9
        cosine | local.schedule={ kind: cosine }
        step-clock | local.schedule={ kind: cosine, clock: step }
        adamw | local.optimizer={ kind: adamw }
        kept-optimiser | local.optimizer={ kind: adam, keep_state: true }
        sam | local.optimizer={ kind: sgd, sam: { rho: 0.1 } }
        curriculum | local.curriculum={ order: easy_first }
        adversarial | local.adversarial={ radius: 0.1 }
        personal-part | model.parts={ personal: 1 }
        adapters | model.parts={ adapters: { rank: 2 } }
        regulariser | model.regulariser={ kind: l2, lambda: 1 }
        regression | model.loss=half_squared_error
        stored-start | model.init=stored
        mlp | model={ kind: mlp, hidden: [8] }
        tpsgd | model={ kind: mlp, hidden: [8], targets: l2 }
        game | model={ kind: game }
        subspace | model={ kind: subspace, components: 2 }
        gpt | model={ kind: gpt }
        torchscript | model={ kind: torchscript, path: file }
        external-model | model={ kind: external, path: file }
        cuda | device=cuda
        bilevel | bilevel={ upper: { kind: weights, ridge: 0.01 } }
        bilevel-penalty | bilevel={ upper: { kind: body, ridge: 0.01 }, direction: { kind: penalty } }
        text | data={ source: text, path: shakespeare, clients: 6, stride: 8 }
        csv | data={ source: csv, path: file }
        least-squares | data={ source: synthetic, clients: 6, synthetic: { kind: least-squares } }
        dirichlet | data.partition={ kind: dirichlet, alpha: 1 }
        refill | data.partition={ kind: dirichlet-per-client, alpha: 1, refill: true }
        feature-noise | data.partition={ kind: feature-noise, sigma: 1 }
        column | data.partition={ kind: column }
        normalise | data.normalise=true
        augment | data.augment={ flip: true }
        rotated-groups | data.groups={ count: 2, by: rotation }
        drifting-labels | data.groups={ count: 3, by: labels, from_round: 2 }
        per-client | evaluation.per_client=true
        personalised | evaluation.personalised=true | evaluation.client_test_fraction=0.2
        fine-tune | evaluation.personalised=true | evaluation.fine_tune={ steps: 1, learning_rate: 0.1 }
        validation | evaluation.split=validation
        f1 | evaluation.metrics=[f1]
        robust-accuracy | evaluation.adversarial={ radius: 0.1 }
        stop-at-accuracy | evaluation.stop_at_accuracy=0.9
        stop-at-seconds | evaluation.stop_at_seconds=5s
        devices | {{Devices}}
        durations | devices={ kind: durations, seconds: [1, 2, 3, 4, 5, 6] }
        untimed-network | network={ kind: constant, up: 1Mbit, down: 1Mbit }
        network | {{Network}}
        server-link | {{Network}} | network.server={ up: 1Mbit }
        sites | {{Network}} | network.sites=[{ clients: 6, up: 1Mbit, down: 1Mbit }]
        edges | {{Devices}} | network={ kind: edges, path: file }
        all-reduce | {{Network}} | network.all_reduce=ring
        all-reduce-star | {{Network}} | network.all_reduce=star
        availability | availability={ kind: on-off, on: 1h, off: 1h }
        timed-availability | {{Devices}} | availability={ kind: on-off, on: 1h, off: 1h }
        pause | {{Devices}} | availability={ kind: on-off, on: 1h, off: 1h, on_leave: pause }
        rounds | schedule={ kind: rounds }
        wait-for | schedule={ wait_for: 2, grace: 1s }
        late | schedule={ deadline: 1s, late: use }
        tolerate | schedule={ tolerate: { slowness: 1, at_most: 1 } }
        over-selection | schedule={ over_selection: 1.5 }
        drop-out | schedule.drop_out=0.1
        staleness | schedule.staleness={ kind: polynomial }
        asynchronous | schedule={ kind: asynchronous }
        events | schedule={ kind: trace, path: file }
        timed-deadline | {{Devices}} | schedule={ deadline: 1s }
        timed-asynchronous | {{Devices}} | schedule={ kind: asynchronous }
        timed-buffer-of-one | {{Devices}} | schedule={ kind: buffered, size: 1 }
        timed-buffered | {{Devices}} | schedule={ kind: buffered, size: 2 }
        timed-periodic | {{Devices}} | schedule={ kind: periodic, every: 1s }
        fragments | algorithm.fragments=2
        delay | algorithm.delay=1
        surveyed-mask | algorithm.frozen_mask=zero_inputs
        """;

    private static readonly string[][] _rows = [.. Table.Split('\n').Select(line => line.Trim().Split(" | "))];

    private static readonly Dictionary<string, string[]> _sets = _rows.ToDictionary(row => row[0], row => row[1..]);

    public static IReadOnlyList<string> Names { get; } = [.. _rows.Select(row => row[0])];

    public static string[] Sets(string feature) => _sets[feature];

    public static string KeyOf(string set) => set[..set.IndexOf('=', StringComparison.Ordinal)];

    /// <summary>Whether two features give different values to the same key, so that they cannot be combined.</summary>
    public static bool Overlap(string first, string second) => Sets(first).Any(a => Sets(second).Any(b => a != b && KeyOf(a) == KeyOf(b)));
}
