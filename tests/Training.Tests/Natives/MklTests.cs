namespace Starling.Training.Tests.Natives;

public sealed class MklTests
{
    [LinuxX64Fact]
    public void Signature_NamesVersionAndBranch()
    {
        var signature = Mkl.Signature;

        Assert.NotNull(signature);
        // Branch 2 is MKL_CBWR_AUTO: what MKL answers on a processor that is not Intel's.
        Assert.Matches(@"^MKL \d{4}\.\d+ (branch 2|compatible|SSE[234.]+|SSSE3|AVX(2|-512(-E1)?)?)$", signature);
    }
}
