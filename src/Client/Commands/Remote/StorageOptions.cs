namespace Starling.Client.Commands.Remote;

/// <summary>The options that say where a server keeps experiments and tokens.</summary>
internal sealed class StorageOptions
{
    private const string Variable = "STARLING_DATABASE";
    private const string FileVariable = "STARLING_DATABASE_FILE";

    private readonly Option<string> _data = new("--data")
    {
        Description = "Directory in which the server stores its data.",
        HelpName = "DIR",
        DefaultValueFactory = _ => "starling-data",
    };
    private readonly Option<string?> _tokens = new("--tokens")
    {
        Description =
            "Directory of the token list, which servers may share. Default: the database if there is one, otherwise --data.",
        HelpName = "DIR",
    };

    // Its value may hold a password, so it can stand in the environment or in a file too.
    private readonly Option<string?> _database = new("--database")
    {
        Description =
            $"Store experiments in this PostgreSQL database instead of in files. Default: {Variable}, or the contents of the file named "
                + $"by {FileVariable}.",
        HelpName = "CONNECTION",
    };

    public Option[] All => [_data, _tokens, _database];

    /// <exception cref="InputException">The file with the connection string cannot be read.</exception>
    public ServerOptions Read(ParseResult parsed) => new()
    {
        Data = Path.GetFullPath(parsed.GetValue(_data)!),
        TokenFolder = parsed.GetValue(_tokens),
        Database = parsed.GetValue(_database) ?? ExternalValues.Variable(Variable)
            ?? (ExternalValues.Variable(FileVariable) is { } file ? ExternalValues.TextOf(file, FileVariable) : null),
    };
}
