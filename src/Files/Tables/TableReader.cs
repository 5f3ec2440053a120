namespace Starling.Files.Tables;

/// <summary>Reads the CSV or Parquet tables of one dataset. Call <see cref="Check"/> after the last, and before using any.</summary>
internal sealed class TableReader(TableRules rules)
{
    public TableRules Rules => rules;

    public Relabelling? Relabelling { get; } = rules.Relabel is { } mapping ? new(mapping) : null;

    /// <summary>The feature columns, which the first table determines.</summary>
    public FeatureColumn[] Columns { get; private set; } = [];

    public string[] ColumnNames { get; private set; } = [];

    public string? FirstPath { get; private set; }

    /// <summary>For tables without a header, the number of their columns; otherwise null.</summary>
    public int? Width { get; set; } = rules.Width;

    public TableFinding? FirstLabelGap { get; set; }

    /// <summary>Why a table seems to have no header although the rules expect one, or null.</summary>
    public string? MissingHeader { get; set; }

    /// <summary>Returns the rules for a test file, whose columns may be in another order.</summary>
    /// <param name="hasClients">Whether its client column is read.</param>
    public TableRules CreateTestRules(bool hasClients) =>
        rules with { Columns = ColumnNames, ClientColumn = hasClients ? rules.ClientColumn : null };

    /// <summary>Starts a table.</summary>
    /// <exception cref="InputException">Its feature columns are not those of the first table, or do not fit the rules.</exception>
    public void Begin(string path, IEnumerable<string> features)
    {
        string[] names = [.. features.Select(Names.Composed)];
        if (FirstPath is null)
        {
            FirstPath = path;
            ColumnNames = names;
            Columns = FeatureColumn.CreateAll(names, rules);
        }
        else if (!names.SequenceEqual(ColumnNames))
        {
            throw new InputException(
                $"{path}: the columns differ from those of {FirstPath}; all files must have the same columns in the same order.");
        }
    }

    /// <exception cref="InputException">A column has cells that the rules do not cover.</exception>
    public void Check()
    {
        if (TableErrors.List(this) is [_, ..] errors)
            throw new InputException(errors);
    }
}
