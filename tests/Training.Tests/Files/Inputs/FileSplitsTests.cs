namespace Starling.Training.Tests.Files.Inputs;

public sealed class FileSplitsTests
{
    [Theory]
    [InlineData("north_test.csv north_train.csv south_train.csv", "north_train.csv south_train.csv", "north_train.csv")]
    [InlineData("north/test.csv north/train.csv north/val.csv", "north/train.csv", "north/train.csv")]
    [InlineData("test/a.csv train/a.csv train/b.csv", "train/a.csv train/b.csv", "train/a.csv")]
    [InlineData("NorthTest.csv NorthTrain.csv", "NorthTrain.csv", "NorthTrain.csv")]
    [InlineData("TEST1.CSV TRAIN1.CSV TRAIN2.CSV", "TRAIN1.CSV TRAIN2.CSV", "TRAIN1.CSV")]
    [InlineData("testing.csv training.csv validation.csv", "training.csv", "training.csv")]
    [InlineData("a.csv a_val.csv b.csv test.csv", "a.csv b.csv", "test.csv")]
    [InlineData("blood_test_1.csv blood_test_2.csv", "blood_test_1.csv blood_test_2.csv", "")]
    [InlineData("blood_test_test.csv blood_test_train.csv", "blood_test_train.csv", "blood_test_train.csv")]
    [InlineData("contest.csv latest.csv testa.csv Val_Thorens.csv valley.csv", "contest.csv latest.csv testa.csv Val_Thorens.csv valley.csv", "")]
    public void Names_DecideTheSplit_AndTheClientOfATestFile(string files, string training, string owners)
    {
        var splits = new FileSplits(files.Split(' '));

        Assert.Equal((training, owners), (string.Join(' ', splits.Training), string.Join(' ', splits.Tests.Select(splits.FindOwner))));
    }
}
