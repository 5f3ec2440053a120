using Starling.Server.Tests.External.Privacy;
using Xunit;

namespace Starling.Server.Tests.External;

public sealed class SiteTableTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<string> _notes = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("outcome,body_weight,dose\nwell,70,1.5\n", "^$")]
    [InlineData("\uFEFFPatient;Body Weight;DOSE;label\r\nMiller;70;1,5;well\r\n", "^$")]
    [InlineData("dose,body_weight,label\n1.5,70,1\n", "read as indices")]
    [InlineData("0,1,label\n1.5,70,well\n", "read by position")]
    [InlineData("1.5,70,well\n", "has no header")]
    [InlineData("dose,body_weight,dose,label\n1.5,70,3,well\n", "are read as 'dose.1'")]
    public void ATable_IsReadInTheOrderOfTheExperiment(string text, string note)
    {
        var samples = Read(text);

        var features = new float[2];
        samples.Gather([0], features);
        Assert.Equal([1.5f, 70], features);
        Assert.Equal([1], samples.Labels.ToArray());
        Assert.Matches(note, string.Concat(_notes));
    }

    [Theory]
    [InlineData("dose,height,label\n1,2,ill\n", "needs the columns 'body_weight'")]
    [InlineData("a,b,label\n1.5,70,well\n", "needs the columns 'dose'")]
    [InlineData("dose,body_weight,label,label\n1,2,ill,ill\n", "two columns are named 'label'")]
    [InlineData("dose,body_weight,label\n1,2,cured\n", "'cured' is not one of the experiment's classes")]
    [InlineData("dose,body_weight,y\n1,2,ill\n", "set --label")]
    [InlineData("0,1,2\n1,2,1\n", "set --label")]
    [InlineData("", "is empty")]
    public void ATableThatDoesNotFit_IsRejected(string text, string error) =>
        Assert.Contains(error, Assert.ThrowsAny<InputException>(() => Read(text)).Message);

    [Theory]
    [InlineData("dose")]
    [InlineData("dose.1")]
    public void ARepeatedName_IsMatchedInBothSpellings(string second)
    {
        var path = _folder.Write("site.csv", "dose,age,dose,label\n1,2,3,0\n");

        var samples = new SiteReader(new(["age", "dose", second], [], "", []), null, _notes.Add).Read(path, new("label"), null);

        var features = new float[3];
        samples.Gather([0], features);
        Assert.Equal([2, 1, 3], features);
    }

    [Fact]
    public void APolicy_ListsEveryBrokenRule()
    {
        var path = _folder.Write("allow.yaml", "rounds: { min: 2 }\nlocal.steps: 1\nalgorithm.name: fedau\ndata.columns: [y]\n");

        var violations = SitePolicy.Read(path, Catalogue.BuiltIn).ListViolations(PrivateExperiment.Load().Offer);

        Assert.Equal(["rounds", "algorithm.name", "data.columns", "data.label"], violations.Select(violation => violation.Key));
    }

    private Dataset Read(string text)
    {
        var path = Path.Combine(_folder.Path, "site.csv");
        File.WriteAllText(path, text);
        return new SiteReader(new(["dose", "body_weight"], ["ill", "well"], "outcome", []), null, _notes.Add).Read(path, new("label"), null);
    }
}
