using Starling.Python.Algorithms;
using Starling.Python.Protocol;

namespace Starling.Client.Tests.Programs;

public sealed class GpuFrameTests
{
    [Fact]
    public void TheUpdatesOf193ResNets_AreRejectedBeforeAnythingIsAllocated()
    {
        var call = new MethodCall(WorkerCall.RunServer, [], [new(new TensorSpec("dx", [193, 11_173_962]))], []);

        var error = Assert.Throws<StarlingException>(() => new GpuFrame(process: null!, x0: null!, call));

        Assert.Matches("'dx' has 2156574666 elements.*remove device_tensors", error.Message);
    }
}
