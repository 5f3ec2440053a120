namespace Starling.Client.Commands;

/// <summary><c>starling new</c>: commented files to begin with.</summary>
internal static class NewCommand
{
    public static Command Create(Terminal terminal)
    {
        var file = new Argument<string>("name")
        {
            Description = "Name of the file, without .yaml.",
            DefaultValueFactory = _ => "experiment",
        };
        var experiment = new ExampleCommand(
            "experiment",
            "Create a small experiment file, NAME.yaml, with common alternatives in comments.",
            "starling new experiment first",
            "starling run first.yaml")
        {
            file,
        }.Does((parsed, _) => Task.FromResult(WriteExperiment(parsed.GetValue(file)!, terminal)));
        var task = CreatePythonCommand(
            terminal, "task", "a PyTorch task with its own training loop", () => Template.Read("task.yaml"),
            "starling new task shapes", "starling run shapes.py shapes.yaml");
        return new Command("new", "Create an experiment file, a PyTorch task or a plug-in from a template.")
        {
            experiment, task, CreateAlgorithmCommand(terminal),
            CreateClassCommand(terminal, "gossip", "a decentralised algorithm", "algorithm: { name: TITLE }\ntopology: { kind: ring }"),
            CreateClassCommand(terminal, "topology", "a communication graph", "algorithm: { name: dfedavg }\ntopology: { kind: TITLE }"),
            CreateClassCommand(
                terminal, "compressor", "a compressor",
                "algorithm: { name: fedavg }\ncompression: { up: { kind: TITLE, error_feedback: true } }"),
            CreateClassCommand(
                terminal, "participation", "a client sampling scheme", "algorithm: { name: fedavg }\nparticipation: { kind: TITLE }"),
        };
    }

    private static Command CreateAlgorithmCommand(Terminal terminal)
    {
        var name = new Argument<string>("name")
        {
            Description = "The algorithm's name in experiment files: a-z, 0-9 and _. Use NAME.py for Python, and NAME.cs for C#.",
        };
        var from = new Option<string?>("--from")
        {
            Description = $"Start from a Python copy of a core algorithm: {CoreTemplate.Names}. NAME-baseline.yaml runs the original.",
            HelpName = "ALGORITHM",
        };
        return new ExampleCommand(
            "algorithm",
            "Create a federated algorithm plug-in in C# or Python, and an experiment file NAME.yaml that uses it.",
            "starling new algorithm fedmine.py",
            "starling run fedmine.py fedmine.yaml",
            "starling new algorithm variant.py --from fedspeed",
            "starling new algorithm fedmine.cs",
            "starling run fedmine.cs fedmine.yaml")
        {
            name, from,
        }.Does((parsed, _) => Task.FromResult(parsed.GetValue(from) is { } original
            ? WriteCoreCopy(parsed.GetValue(name)!, original, terminal)
            : WriteAlgorithm(parsed.GetValue(name)!, terminal)));
    }

    private static Command CreateClassCommand(Terminal terminal, string kind, string subject, string sections) => CreatePythonCommand(
        terminal, kind, $"{subject} in Python", () => $"{Template.Read("component.yaml")}{sections}\n", $"starling new {kind} my_{kind}");

    private static Command CreatePythonCommand(
        Terminal terminal, string kind, string subject, Func<string> readExperiment, params string[] examples)
    {
        var name = new Argument<string>("name")
        {
            Description = "Name of the files, without .py: a-z, 0-9 and _.",
            DefaultValueFactory = _ => $"my_{kind}",
        };
        return new ExampleCommand(kind, $"Create {subject}, NAME.py, and an experiment file NAME.yaml that uses it.", examples)
        {
            name,
        }.Does((parsed, _) => Task.FromResult(WritePython(parsed.GetValue(name)!, kind, readExperiment(), terminal)));
    }

    private static string ParseModuleName(string name)
    {
        name = name.EndsWith(".py", StringComparison.Ordinal) ? name[..^3] : name;
        RequireIdentifier(name);
        if (name is "torch" or "numpy" or "starling" or "random" or "none" or "null" or "true" or "false" or "tensor_dataset")
            throw new InputException($"name: '{name}' already has a meaning in the generated files; choose another name");
        return name;
    }

    private static int WriteCoreCopy(string name, string original, Terminal terminal)
    {
        var template = CoreTemplate.Find(original)
            ?? throw new InputException($"--from: '{original}' has no template; allowed: {CoreTemplate.Names}");
        if (Path.GetExtension(name) == ".cs")
            throw new InputException($"--from: the templates are in Python; use the name {Path.ChangeExtension(name, ".py")}");
        name = ParseModuleName(name);
        RequireNewAlgorithm(name);
        var study = $"starling run {name}.py {name}-baseline.yaml {name}.yaml --seeds 5";
        Write(
            ($"{name}.py", template.CreateCode(TitleOf(name))),
            ($"{name}.yaml", $"# {study}\n{template.CreateExperiment(TitleOf(name))}"),
            ($"{name}-baseline.yaml", $"# {study}\n{template.CreateBaseline()}"));
        terminal.Out.WriteCommand($"Created {name}.py, {name}.yaml and {name}-baseline.yaml. Compare with {template.Name}: ", study);
        return ExitCode.Done;
    }

    private static int WritePython(string name, string kind, string experiment, Terminal terminal)
    {
        name = ParseModuleName(name);
        Write(($"{name}.py", Text($"{kind}.py.txt", name)), ($"{name}.yaml", FillNames(experiment, name)));
        terminal.Out.WriteCommand($"Created {name}.py and {name}.yaml. Run them with: ", $"starling run {name}.py {name}.yaml");
        return ExitCode.Done;
    }

    private static int WriteExperiment(string name, Terminal terminal)
    {
        name = Path.GetExtension(name) == ".yaml" ? Path.GetFileNameWithoutExtension(name) : name;
        if (!Regex.IsMatch(name, @"^[A-Za-z0-9][A-Za-z0-9._-]*\z"))
            throw new InputException($"name: '{name}' is not allowed; allowed: letters, digits, dots, hyphens and underscores");
        Write(($"{name}.yaml", Template.Read("experiment.yaml").Replace("NAME", name)));
        terminal.Out.WriteCommand($"Created {name}.yaml, which uses FedAvg. Run it with: ", $"starling run {name}.yaml");
        return ExitCode.Done;
    }

    private static int WriteAlgorithm(string name, Terminal terminal)
    {
        var isPython = Path.GetExtension(name) == ".py";
        name = Path.GetExtension(name) is ".py" or ".cs" ? Path.GetFileNameWithoutExtension(name) : name;
        RequireIdentifier(name);
        RequireNewAlgorithm(name);
        var file = isPython ? $"{name}.py" : $"{name}.cs";
        var experiment = Text("algorithm.yaml", name);
        if (isPython)
            experiment = experiment.Replace($"{name}.cs", file).Replace($"name: {name}", $"name: {TitleOf(name)}");
        Write((file, Text(isPython ? "algorithm.py.txt" : "algorithm.cs.txt", name)), ($"{name}.yaml", experiment));
        terminal.Out.WriteCommand($"Created {file} and {name}.yaml. Run them with: ", $"starling run {file} {name}.yaml");
        return ExitCode.Done;
    }

    private static void RequireNewAlgorithm(string name)
    {
        if (Catalogue.BuiltIn.Algorithms.Any(entry => entry.Name == name))
            throw new InputException($"name: an algorithm named '{name}' already exists; choose another name");
    }

    private static void RequireIdentifier(string name)
    {
        if (!Regex.IsMatch(name, @"^[a-z][a-z0-9_]*\z"))
            throw new InputException(
                $"name: '{name}' is not allowed; allowed: lower-case letters, digits and underscores, starting with a letter");
    }

    private static void Write(params (string Path, string Text)[] files)
    {
        if (files.FirstOrDefault(file => File.Exists(file.Path)).Path is { } taken)
            throw new InputException($"{taken}: the file already exists; choose another name, or remove it");
        foreach (var (path, text) in files)
            File.WriteAllText(path, text);
    }

    private static string TitleOf(string name) =>
        string.Concat(name.Split('_', StringSplitOptions.RemoveEmptyEntries).Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static string Text(string template, string name) => FillNames(Template.Read(template), name);

    private static string FillNames(string text, string name)
    {
        var title = TitleOf(name);

        // Vector, Program or Math alone would mean something else in the file.
        return text.Replace("NAME", name).Replace("CLASS", title + "Algorithm").Replace("TITLE", title);
    }
}
