using Starling.Python.Protocol;

namespace Starling.Client.Tests.Programs;

public sealed class CallCodecTests
{
    [Fact]
    public void EachCall_HasItsOwnArguments_WhateverPrecedesIt()
    {
        var codec = new CallCodec();
        int[] rows = [32, 32, 7, 32];

        var lines = Array.ConvertAll(rows, count => codec.Encode(WorkerCall.ComputeGradient(count, 0.5f, false, null, null, null)));

        Assert.Equal(rows.Select(count => $"[\"gradient\",{count},0.5,false,null,null,null]"), lines);
    }

    [Fact]
    public void AnArrayThatHasChanged_IsEncodedAgain()
    {
        var codec = new CallCodec();
        long[] vector = [1, 0, 8];
        codec.Encode(WorkerCall.LoadParameters(vector));

        vector[0] = 2;

        Assert.Equal("[\"load\",[2,0,8]]", codec.Encode(WorkerCall.LoadParameters(vector)));
    }

    [Fact]
    public void AnAnswer_StaysValid_AfterLaterOnes()
    {
        var codec = new CallCodec();
        string[] lines = ["[\"ok\", 0, []]", "[\"ok\", 0, []]", $"[\"ok\", \"{new string('a', 100)}\", []]", "[\"ok\", 1, []]"];

        var answers = Array.ConvertAll(lines, codec.Decode);

        Assert.Equal(lines, answers.Select(answer => answer.GetRawText()));
    }
}
