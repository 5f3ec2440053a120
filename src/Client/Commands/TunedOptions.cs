namespace Starling.Client.Commands;

/// <summary>Finds the tuned options that belong only to the algorithms of other arms, such as DFedSAM's rho for DFedAvg.</summary>
internal sealed class TunedOptions(ArmSource[] arms, Catalogue catalogue)
{
    /// <summary>Returns those keys of an arm. A key that no arm can tune is left out, so that loading reports its error.</summary>
    public SearchedKey[] FindForeign(ArmSource arm) =>
        Array.FindAll(arm.Tuned, key => LacksOption(arm, key.Key) && arms.Any(other => TunesOption(other, key.Key)));

    private bool TunesOption(ArmSource arm, string key) => arm.Tuned.Any(tuned => tuned.Key == key) && !LacksOption(arm, key);

    private bool LacksOption(ArmSource arm, string key)
    {
        if (key.Split('.') is not ["algorithm", var option, ..] || arm.Tuned.Any(tuned => SweepRules.SelectsAlgorithm(tuned.Key)))
            return false;
        var name = ExperimentFile.FindAlgorithmName(arm.Path, arm.Sets);
        return catalogue.Algorithms.Any(entry => entry.Name == name && entry.Options.All(own => own.Name != option));
    }
}
