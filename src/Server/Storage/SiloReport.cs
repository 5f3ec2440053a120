namespace Starling.Server.Storage;

/// <summary>What a silo has found when it loaded an experiment, and in its rounds since. Each loading has its own JSON record.</summary>
/// <param name="Silo">The silo's name for messages.</param>
/// <param name="DifferingKeys">The keys of its set-up that differ from the submission's resolved file.</param>
/// <param name="PythonSignature">See <see cref="ProgramSource.PythonSignature"/>. Null if the experiment needs no Python plug-in.</param>
/// <param name="Files">The files that its workers have opened. Null if the experiment has used no worker there.</param>
internal sealed record SiloReport(
    string Silo, IReadOnlyList<string> DifferingKeys, string? PythonSignature, IReadOnlyList<OpenedFile>? Files)
{
    private const int Owner = 1;

    /// <summary>Its assemblies that differ from those of the submission, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? DifferingAssemblies { get; init; }

    /// <summary>Whether its module's trial had another result than the submission's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasOtherModule { get; init; }

    /// <summary>The notes of its Python workers during the rounds, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? WorkerNotes { get; init; }

    /// <summary>The hidden state that they found in a run which may continue with it, or null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? WorkerFaults { get; init; }

    /// <summary>If the experiment lacks a correction, the first round, 1-based, that this silo computes with it; otherwise null.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? CorrectedFromRound { get; init; }

    /// <summary>Reads the reports of an experiment. No result depends on them, so one that cannot be read is left out.</summary>
    public static SiloReport[] ReadAll(IRecordStore records, string id) =>
        [.. records.Rounds(id, Table.OtherKernels, Owner)
            .Select(number => records.TryReadDocument<SiloReport>(CreateKey(id, number))).OfType<SiloReport>()];

    /// <summary>Stores the report in a new record, and returns its key.</summary>
    public RecordKey Add(IRecordStore records, string id)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(this);
        var number = records.Rounds(id, Table.OtherKernels, Owner).Count;

        // Another silo may take the number first.
        while (!records.Add(CreateKey(id, number), content))
            number++;
        return CreateKey(id, number);
    }

    /// <summary>Replaces a record that <see cref="Add"/> has stored.</summary>
    public void Replace(IRecordStore records, RecordKey key) => records.Write(key, JsonSerializer.SerializeToUtf8Bytes(this));

    private static RecordKey CreateKey(string id, int number) => new(id, Table.OtherKernels, Owner, number);
}
