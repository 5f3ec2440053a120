namespace Starling.Client.Commands;

/// <summary><c>starling schema</c>: the JSON schema of experiment files.</summary>
internal static class SchemaCommand
{
    public static Command Create(Terminal terminal, Catalogue catalogue) => new ExampleCommand(
        "schema",
        "Print the JSON schema of experiment files, for completion and validation in an editor.",
        "starling schema > starling.schema.json")
        .Does((_, _) => terminal.Out.WriteAsync(ExperimentJsonSchema.Write(catalogue) + Environment.NewLine, CancellationToken.None));
}
