using System.Reflection;
using TorchSharp;

namespace Starling.Training.Natives;

/// <summary>
/// Whether libtorch is there, asked before TorchSharp looks for it: that would copy 480 MB from the package folder into the program's
/// own, and print what it has tried.
/// </summary>
internal static class Libtorch
{
    private const string Version = "2.10.0";

    private static readonly string[] _platforms = ["linux-x64", "osx-arm64", "win-arm64", "win-x64"];

    // Each library follows those that it needs.
    private static readonly string[] _libraries = ["c10", "torch_cpu", "torch", "LibTorchSharp"];

    private static readonly Lazy<string?> _fault = new(Find);

    /// <summary>What is missing, and what helps whoever runs this program; null where libtorch can be used.</summary>
    public static string? Fault => _fault.Value;

    /// <summary>How to get a build with CUDA, or null if this is one.</summary>
    public static string? CudaFault
    {
        get
        {
            if (Platform is not ("linux-x64" or "win-x64"))
                return $"libtorch has no CUDA build for {Platform}; use cpu or auto";
            if (HasLibrary("torch_cuda"))
                return null;
            var content = HasLibrary("torch_cpu") ? "libtorch without CUDA" : "no libtorch";
            return $"this build contains {content}; use cpu or auto, or {CudaRemedy}";
        }
    }

    private static bool IsTool => Assembly.GetEntryAssembly()?.GetName().Name == "starling";

    private static string CudaRemedy =>
        !IsTool ? $"replace libtorch-cpu in your project with TorchSharp-cuda-{(OperatingSystem.IsLinux() ? "linux" : "windows")}"
        : OperatingSystem.IsLinux() ? "get a CUDA build by running `StarlingDevice=cuda ./starling ...` in a checkout of Starling"
        : "get a CUDA build by setting $env:StarlingDevice = 'cuda' and running starling.ps1 in a checkout of Starling";

    /// <summary>The runtime identifier of this process, such as linux-x64.</summary>
    public static string Platform
    {
        get
        {
            var system = OperatingSystem.IsWindows() ? "win" : OperatingSystem.IsMacOS() ? "osx" : "linux";
            return $"{system}-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();
        }
    }

    /// <summary>Returns the file name of a native library on a platform such as linux-x64.</summary>
    public static string NameFile(string library, string platform) => platform.Split('-')[0] switch
    {
        "win" => $"{library}.dll",
        "osx" => $"lib{library}.dylib",
        _ => $"lib{library}.so",
    };

    /// <summary>Returns the system loader's reason from the message of a failed load, with a remedy where one is known.</summary>
    public static string ExplainFailure(string message, string platform)
    {
        // On Unix, the first line is general advice. The reason takes several lines on macOS.
        var lines = message.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        return platform.Split('-')[0] switch
        {
            "osx" => $"{string.Join(' ', lines.Skip(lines.Length > 1 ? 1 : 0))}; it needs macOS 15, and may need `brew install libomp`",
            "win" => $"{lines[^1]}; it needs the Microsoft Visual C++ Redistributable",
            _ => lines[^1],
        };
    }

    /// <summary>Returns the address of a C++ function by its mangled name on this platform, or null if it is not exported.</summary>
    public static nint? FindExport(string linux, string windows)
    {
        // The names and calling conventions have been tried only on these platforms.
        if (!OperatingSystem.IsLinux() && Platform != "win-x64")
            return null;
        if (FindLibrary("torch_cpu") is not { } path || !NativeLibrary.TryLoad(path, out var library))
            return null;
        var name = OperatingSystem.IsWindows() ? windows : linux;
        return NativeLibrary.TryGetExport(library, name, out var address) ? address : null;
    }

    private static string? FindLibrary(string name) => NativeFiles.Find(NameFile(name, Platform));

    private static bool HasLibrary(string name) => FindLibrary(name) is not null;

    private static string? Find()
    {
        // libtorch asks for OpenMP by its path in Homebrew. That is the install name of the packaged copy, which serves once it is loaded.
        if (OperatingSystem.IsMacOS() && FindLibrary("omp") is { } openMp)
            _ = NativeLibrary.TryLoad(openMp, out _);

        // Loading libtorch first lets TorchSharp's library find it in another directory.
        var asker = typeof(torch).Assembly;
        _ = NativeLibrary.TryLoad("torch_cpu", asker, null, out _);
        if (NativeLibrary.TryLoad("LibTorchSharp", asker, null, out _))
            return null;
        return _libraries.All(HasLibrary) ? $"this system cannot load libtorch: {Reason()}" : $"libtorch is not installed; {Remedy()}";
    }

    private static string Remedy()
    {
        var folder = AppContext.BaseDirectory;
        var path = Path.TrimEndingDirectorySeparator(folder);
        if (!_platforms.Contains(Platform))
            return $"no build is available for {Platform}, so use a model with native kernels and device cpu";
        if (!IsTool)
            return $"add it to your project: dotnet add package libtorch-cpu-{Platform} --version {Version}";
        if (File.Exists(Path.Combine(folder, "DotnetToolSettings.xml")))
            return "it is part of the tool's package, so remove the tool with `dotnet tool uninstall` and install it again";
        if (Path.GetFileName(path) == "engine_binary")
            return "the manylinux wheel omits it, so install the full wheel if you need it: `pip install --force-reinstall --no-deps FILE`";
        if (path.EndsWith(Path.Combine(".starling", "tool"), StringComparison.Ordinal))
            return $"delete the directory {folder} and run ./starling again to download it";
        return $"delete the directory {folder} and build Starling again to download it";
    }

    // Describes the first library that does not load.
    private static string Reason()
    {
        try
        {
            foreach (var library in _libraries)
                NativeLibrary.Load(FindLibrary(library)!);
            return NameFile(_libraries[^1], Platform);
        }
        catch (Exception e) when (e is DllNotFoundException or BadImageFormatException)
        {
            return ExplainFailure(e.Message, Platform);
        }
    }
}
