namespace Starling.Testing;

/// <summary>An nginx on a free port of this machine, with its default settings but for those that are given.</summary>
public sealed class Nginx : IDisposable
{
    private const string Program = "/usr/sbin/nginx";
    private readonly TempFolder _folder = new();
    private readonly TestProcess _process;

    private Nginx(int port, string server)
    {
        Address = new($"http://127.0.0.1:{port}");
        File.WriteAllText(_folder["nginx.conf"], $$"""
            daemon off; pid {{_folder["pid"]}}; worker_processes 1;
            events { }
            http {
              access_log off;
              client_body_temp_path {{_folder["body"]}}; proxy_temp_path {{_folder["proxy"]}}; fastcgi_temp_path {{_folder["fastcgi"]}};
              uwsgi_temp_path {{_folder["uwsgi"]}}; scgi_temp_path {{_folder["scgi"]}};
              {{server}}
            }
            """);
        _process = TestProcess.Launch(new(Program, ["-p", _folder.Path, "-c", _folder["nginx.conf"], "-e", _folder["error.log"]]));
    }

    /// <summary>Why there is none here, or null.</summary>
    public static string? Missing { get; } = Needs.Tool(File.Exists(Program), "nginx is not installed: apt-get install nginx");

    public Uri Address { get; }

    /// <summary>Starts one.</summary>
    /// <param name="server">The section <c>server</c> for a port.</param>
    public static async Task<Nginx> StartAsync(Func<int, string> server)
    {
        var port = FreePort.Next();
        var nginx = new Nginx(port, server(port));

        // nginx writes this file after it has opened its sockets.
        await Wait.Until(() => nginx._process.HasExited || File.Exists(nginx._folder["pid"]), "nginx listens");
        if (!nginx._process.HasExited)
            return nginx;

        var why = File.Exists(nginx._folder["error.log"]) ? await File.ReadAllTextAsync(nginx._folder["error.log"]) : "";
        nginx.Dispose();
        throw new InvalidOperationException($"nginx does not listen: {why}");
    }

    public void Dispose()
    {
        _process.Dispose();
        _folder.Dispose();
    }
}

/// <summary>A test that needs nginx.</summary>
public sealed class NginxFactAttribute() : ToolFactAttribute(Nginx.Missing);

/// <summary>A test that needs nginx and a browser.</summary>
public sealed class NginxBrowserFactAttribute() : ToolFactAttribute(Nginx.Missing ?? Browser.Missing);
