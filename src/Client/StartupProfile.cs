using System.Runtime;

namespace Starling.Client;

/// <summary>
/// Lets an idle core compile the methods that a command needed the last time (multicore JIT). Each command has one profile in the user's
/// cache directory. No result depends on it, so every failure to read or write it is ignored.
/// </summary>
internal static class StartupProfile
{
    /// <summary>Replays the profile of the command, and records a new one until the process ends.</summary>
    public static void Start(string[] args)
    {
        if (Environment.ProcessorCount < 2 || args.Length == 0 || !CommandOverview.IsCommand(args[0]))
            return;
        if (FindDirectory() is not { } directory)
            return;

        // The runtime writes its file in place. Each process therefore has its own, so that none reads a profile that is half written.
        var profile = Path.Combine(directory, $"{args[0]}.profile");
        var own = $"{profile}.{Path.GetRandomFileName()}";
        IgnoreFileErrors(() =>
        {
            Directory.CreateDirectory(directory);
            if (File.Exists(profile))
                File.Copy(profile, own);
            ProfileOptimization.SetProfileRoot(directory);
            ProfileOptimization.StartProfile(Path.GetFileName(own));
            AppDomain.CurrentDomain.ProcessExit += (_, _) => IgnoreFileErrors(() => Save(own, profile));
        });
        IgnoreFileErrors(() => File.Delete(own));
    }

    private static void Save(string own, string profile)
    {
        // Ending the recording writes the file, unless the runtime's settings have turned profiles off.
        ProfileOptimization.StartProfile(null);
        if (File.Exists(own))
            File.Move(own, profile, overwrite: true);
    }

    // Null if the user has no home directory.
    private static string? FindDirectory()
    {
        if (Environment.GetEnvironmentVariable("XDG_CACHE_HOME") is { } cache && Path.IsPathFullyQualified(cache))
            return Path.Combine(cache, "starling", "startup");
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        return Path.IsPathFullyQualified(home) ? Path.Combine(home, ".cache", "starling", "startup") : null;
    }

    private static void IgnoreFileErrors(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The next command starts without the profile.
        }
    }
}
