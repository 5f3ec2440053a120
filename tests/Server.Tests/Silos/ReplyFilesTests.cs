using Xunit;

namespace Starling.Server.Tests.Silos;

public sealed class ReplyFilesTests
{
    [Fact]
    public async Task Forget_OnTwoThreadsAtOnce_DeletesTheFilesAndDoesNotThrow()
    {
        using var folder = new TempFolder();
        var files = new ReplyFiles(folder.Path);
        using var together = new Barrier(2);
        for (var attempt = 0; attempt < 100; attempt++)
        {
            var home = Directory.CreateDirectory(folder["finished"]).FullName;
            for (var client = 0; client < 20; client++)
                File.WriteAllBytes(Path.Combine(home, $"{client}.reply"), []);

            await Task.WhenAll(Task.Run(Forget), Task.Run(Forget));

            Assert.False(Directory.Exists(home));
        }

        void Forget()
        {
            together.SignalAndWait();
            files.Forget("finished");
        }
    }
}
