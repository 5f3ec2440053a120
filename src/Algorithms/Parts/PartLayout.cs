namespace Starling.Algorithms.Parts;

/// <summary>Which tensors are shared, personal and frozen. "All" tensors are the model's, then A and B of each adapter.</summary>
/// <param name="Model">The model's own tensors: d parameters, then its changing buffers.</param>
/// <param name="Adapters">In the order of their weights.</param>
/// <param name="Shared">x, what algorithms see and messages hold: d_s numbers.</param>
/// <param name="Personal">v, what is trained and stays with its client: p numbers.</param>
/// <param name="Frozen">What is neither trained nor sent.</param>
internal sealed record PartLayout(ParameterLayout Model, IReadOnlyList<Adapter> Adapters, Part Shared, Part Personal, Part Frozen)
{
    /// <summary>Key <c>model.parts</c>.</summary>
    public static Option Key { get; } = new(
        "parts", OptionKind.Section, "Which parameters are shared, personal or frozen, and which have LoRA adapters.")
    {
        Nullable = true,
        IsLater = true,
        Section = new(
        [
            Tensors("shared", "The tensors that the algorithm sees and that are sent in messages.") with
            {
                DefaultText = "all remaining tensors; with adapters, the adapters",
            },
            Tensors("personal", "The tensors that are trained but never leave their client.") with
            {
                DefaultText = "none; with `shared` and without adapters, all remaining tensors",
            },
            Tensors("frozen", "The tensors that are neither trained nor sent.") with
            {
                DefaultText = "none; with adapters, all remaining tensors",
            },
            Option.Count(
                "personal_steps", null, "Number of steps that train only the personal part, before the algorithm's own steps.") with
            {
                Required = false, DefaultText = "both parts are trained together",
            },
            new("adapters", OptionKind.Section, "LoRA adapters: low-rank factors A and B that turn a weight W into W + scale·B·A.")
            {
                Nullable = true,
                Section = new(
                [
                    Option.Count("rank", null, "Rank of an adapter: the number of rows of A and columns of B."),
                    Option.Positive("scale", 1, "Scale of the product B·A (alpha/r in PEFT)."),
                    Tensors("on", "The weights that get adapters: tensor names, module names as in PEFT, or all-linear.") with
                    {
                        Default = "*",
                    },
                ]),
            },
        ]),
    };

    /// <summary>The model's changing buffers, which are in none of the three parts, or null if it has none.</summary>
    public ModelBuffers? Buffers { get; init; }

    /// <summary>Numbers of all tensors.</summary>
    public int Dim => Shared.Dim + Personal.Dim + Frozen.Dim + (Buffers?.Dim ?? 0);

    /// <summary>A and B of each adapter.</summary>
    public IEnumerable<TensorSlot> Factors => Adapters.SelectMany(adapter => new[] { adapter.A, adapter.B });

    /// <summary>Returns the parts for fine-tuning, which trains all adapters if there are any, and otherwise all parameters.</summary>
    public PartLayout ForFineTuning()
    {
        var (parameters, none) = (new Part(Model.Slots.SkipLast(Buffers?.Count ?? 0)), new Part([]));
        return Adapters.Count > 0
            ? this with { Shared = new(Factors), Personal = none, Frozen = parameters }
            : this with { Shared = parameters, Personal = none, Frozen = none };
    }

    /// <summary>Follows a section <c>parts</c>.</summary>
    /// <param name="section">The section, or null to share all parameters.</param>
    /// <param name="model">The model's parameters.</param>
    /// <param name="whole">The model's parameters, followed by its changing buffers.</param>
    /// <exception cref="InputException">A pattern has no match, a tensor is named twice, or nothing is left to train.</exception>
    public static PartLayout Create(OptionValues? section, ParameterLayout model, ParameterLayout whole)
    {
        var all = new Part(whole.Slots).Layout;
        var adapters = section?.Section("adapters") is { } asked ? AdaptersOf(asked, model, all) : [];
        TensorSlot[] tensors = [.. all.Slots.Take(model.Slots.Count), .. all.Slots.Skip(whole.Slots.Count)];
        var named = new Dictionary<TensorSlot, string>();
        foreach (var role in (string[])["shared", "personal", "frozen"])
        {
            var chosen = TensorChoice.Select(role, section?[role], model, tensors);
            if (chosen.Where(named.ContainsKey).ToArray() is [var first, ..] twice)
            {
                throw new InputException(
                    $"model.parts.{role}: {TensorChoice.Names(twice)} cannot be both {role} and {named[first]}; name each tensor only "
                        + "once.");
            }

            Array.ForEach(chosen, tensor => named.Add(tensor, role));
        }

        var rest = adapters.Length > 0 ? "frozen" : section?["shared"] is null ? "shared" : "personal";
        var roles = tensors.ToLookup(tensor => named.GetValueOrDefault(tensor, tensor.Offset < model.Dim ? rest : "shared"));
        return roles.Contains("shared") || roles.Contains("personal")
            ? new(whole, adapters, new(roles["shared"]), new(roles["personal"]), new(roles["frozen"]))
            : throw new InputException(
                $"model.parts.frozen: none of the tensors {TensorChoice.Names(tensors)} is left to train; freeze fewer tensors.");
    }

    /// <summary>The tensors that can have an adapter: those with at least two axes.</summary>
    public static TensorSlot[] Matrices(ParameterLayout model) => [.. model.Slots.Where(slot => slot is { Shape.Count: > 1, Length: > 0 })];

    private static Option Tensors(string name, string summary) => new(name, OptionKind.Tensors, summary) { Min = 1 };

    private static Adapter[] AdaptersOf(OptionValues section, ParameterLayout model, ParameterLayout all)
    {
        var weights = TensorChoice.Select("adapters.on", section["on"], model, Matrices(model));
        var adapters = Array.ConvertAll(weights, weight => Adapter.Append(all, weight, section.Integer("rank"), section.Number("scale")));
        return all.Slots.CountBy(slot => slot.Name).FirstOrDefault(name => name.Value > 1).Key is not { } taken
            ? adapters
            : throw new InputException($"model.parts.adapters: the model already has a tensor named {taken}; use only shared and frozen.");
    }
}
