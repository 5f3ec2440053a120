using System.Text;
using System.Text.RegularExpressions;
using Starling.Client.Tests.Terminals;

namespace Starling.Client.Tests.Shipping;

/// <summary>Runs the shell commands of a documentation page in order, as a reader in a checkout does.</summary>
internal static partial class PageCommands
{
    // The pages name fixed ports, so their commands get their own network namespace.
    private const string Head =
        """
        set -eo pipefail -m
        ip link set lo up
        # Starts a server, which lasts until the end of its block.
        stay() {
          : >stays.log
          if [[ -t 1 ]]; then
            # The reader starts it in a second terminal.
            SHELL=bash script --quiet --command "exec ${*@Q}" /dev/null </dev/null >>stays.log 2>&1 &
          else
            "$@" >>stays.log 2>&1 &
          fi
          stays+=" -$!"
          timeout 60 sh -c 'until grep -q http: stays.log; do sleep 0.1; done' || { cat stays.log >&2; exit 1; }
        }

        """;

    // The first pass has run every block as written. The second runs only those with Python, and further rounds repeat the same calls.
    private const string TwoRounds =
        """
        ./starling() { if [[ $1 == run ]]; then command ./starling "$@" --set rounds=2; else command ./starling "$@"; fi; }

        """;

    // The number is taken from the command's shortest file. A tenth of another could exceed that file's whole run.
    private const string TenthOfRounds =
        """
        ./starling() {
          if [[ $1 == run && $2 == examples/*.yaml ]]; then
            local files rounds
            files=$(printf '%s\n' "$@" | grep '^examples/.*\.yaml$')
            rounds=$(awk '$1 == "rounds:" { print int(($2 + 9) / 10) }' $files | sort -n | sed -n 1p)
            set -- "$@" --set "rounds=$rounds"
          fi
          command ./starling "$@"
        }

        """;

    // Root needs no user namespace, and then shares the fork server of tests/forking with the other tests.
    private static readonly Lazy<string[]> _namespaces = new(() =>
        TestProcess.Run(new("unshare", ["--net", "true"])).Code == 0 ? ["--net"] : ["--map-root-user", "--net"]);

    /// <summary>The pages that have commands.</summary>
    public static IEnumerable<string> Pages => CodeBlock.Pages.Where(page => CodeBlock.In(page).Any(block => block.IsCommands));

    /// <summary>Why the commands cannot run here, or null.</summary>
    public static string? Missing => Needs.Tool(File.Exists("/usr/bin/ip"), "The command ip is not installed: apt-get install iproute2");

    /// <summary>Whether the commands of a page run Python.</summary>
    public static bool UsePython(string page) => CodeBlock.In(page).Any(RunsPython);

    /// <summary>Runs the commands in an empty directory, to which it adds links to the checkout. Fails if a command does.</summary>
    /// <param name="isTenth">Whether examples train only a tenth of their rounds.</param>
    public static void Run(string page, string directory, bool isTenth = false)
    {
        foreach (var path in Directory.GetFileSystemEntries(SourceTree.Root))
        {
            if (Path.GetFileName(path) is var name and not (".git" or ".starling" or "runs" or "packages"))
                File.CreateSymbolicLink(Path.Combine(directory, name), path);
        }

        var searchPath = $"{Path.GetDirectoryName(TestPython.Interpreter)}:{Environment.GetEnvironmentVariable("PATH")}";
        if (page is "README.md" or "docs/start/tutorial.md")
        {
            File.WriteAllText(Path.Combine(directory, "page.sh"), Script(page));
            using var terminal = new PseudoTerminal(directory, $"PATH='{searchPath}' exec unshare {string.Join(' ', _namespaces.Value)} bash page.sh");
            ScreenText.AssertFits(terminal.Finish());
            return;
        }

        var script = (isTenth ? TenthOfRounds : "") + Script(page);
        var (code, output, errors) = ShippedTool.Start(
            "unshare", directory, [.. _namespaces.Value, "bash", "-c", script], ("PATH", searchPath));

        Assert.True(code == 0, $"{output}\n{errors}");
    }

    private static bool RunsPython(CodeBlock block) => block.IsCommands && block.Code.Contains(".py", StringComparison.Ordinal);

    private static string Script(string page)
    {
        var script = new StringBuilder(Head).Append(TestPython.IsSecondPass ? TwoRounds : "");
        foreach (var block in CodeBlock.In(page))
        {
            if (block.FileName is { } name)
                script.Append($"cat >'{name}' <<'END_OF_FILE'\n{block.Code}END_OF_FILE\n");
            if (TestPython.IsSecondPass ? !RunsPython(block) : !block.IsCommands)
                continue;
            var code = Shorten(page, Tests().Replace(Server().Replace(block.Code, "stay $0"), ""));
            script.Append($"echo '{block}' >&2\nstays=\n{code}[[ -z $stays ]] || {{ kill -- $stays; wait; }} 2>/dev/null\n");
        }

        return script.ToString();
    }

    // Further seeds and learning rates repeat the same work. The studies of the other pages keep theirs, except for the seeds of sweeps.
    private static string Shorten(string page, string code)
    {
        if (code.Contains("run examples/core-algorithms/", StringComparison.Ordinal) && page == CorePageTests.Page)
            code = CorePageTests.Shorten(code);
        if (page == CorePageTests.Page || ExamplePages.Includes(page) || code.Contains("--vary", StringComparison.Ordinal))
            code = code.Replace("--seeds 5", "--seeds 1", StringComparison.Ordinal);
        return code;
    }

    [GeneratedRegex(@"^\./starling (serve|page)\b", RegexOptions.Multiline)]
    private static partial Regex Server();

    // That command is what runs this.
    [GeneratedRegex(@"^\./starling test\b.*\n", RegexOptions.Multiline)]
    private static partial Regex Tests();
}

/// <summary>A test with data that runs the commands of a page.</summary>
public sealed class CommandsTheoryAttribute() : ToolTheoryAttribute(PageCommands.Missing);

/// <summary>A test with data that runs the commands of a page, some of which call PyTorch.</summary>
public sealed class PythonCommandsTheoryAttribute() : ToolTheoryAttribute(PageCommands.Missing ?? PyTorch.Missing, onEveryPython: true);
