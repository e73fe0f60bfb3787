using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;

namespace Synod.TestKit;

/// <summary>Signals, by their numbers on Linux.</summary>
internal enum ProcessSignal
{
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Suspend = 19,
}

/// <summary>A server in a process of its own, as users run it: it can be asked to stop, and it can be killed.</summary>
internal sealed partial class ServerProcess : IAsyncDisposable
{
    public const string Listening = "Listening on ";

    private const string NeedsLane =
        """A server in a child process keeps its deadlines. Give the test's class [Trait("Lane", "Deadlines")].""";

    // In this lane of .ci/run, tests get only the processor time that the others leave.
    private static readonly bool IsInPatientLane = Environment.GetEnvironmentVariable("SYNOD_TEST_LANE") == "patient";

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly Action<string>? _read;
    private volatile bool _isDisposed;

    // _heard completes with the rest of the next line that begins with _awaited. Both are guarded by _output.
    private string _awaited;
    private TaskCompletionSource<string> _heard = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private ServerProcess(ProcessStartInfo start, string awaited = Listening, Action<string>? read = null)
    {
        (_awaited, _read) = (awaited, read);
        _ = MeasureStartAsync(_heard.Task);
        _process = new Process { StartInfo = start, EnableRaisingEvents = true };
        _process.OutputDataReceived += (_, line) => Hear(line.Data);
        _process.ErrorDataReceived += (_, line) => Hear(line.Data);
        _process.Exited += (_, _) =>
        {
            // The process's last output may still be on its way.
            _process.WaitForExit();
            _heard.TrySetException(Ended());
        };
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Url { get; private set; } = "";

    public Process SystemProcess => _process;

    public int Id => _process.Id;

    public bool HasEnded => _isDisposed || _process.HasExited;

    /// <summary>Completes with the rest of the awaited line.</summary>
    public Task<string> Heard => _heard.Task;

    public string[] Lines => Output.Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);

    public string LastLines => string.Join('\n', Lines.TakeLast(40));

    /// <summary>Everything that it printed so far.</summary>
    public string Output
    {
        get
        {
            lock (_output)
            {
                return _output.ToString();
            }
        }
    }

    /// <summary>The command that starts a program of ours, with its streams redirected.</summary>
    public static ProcessStartInfo Program(string program, string[] arguments)
    {
        // It lives for seconds, so it counts no calls during its start. The delay of 100 ms is in hexadecimal digits.
        var start = Through([], program, arguments);
        start.Environment["DOTNET_TC_CallCountingDelayMs"] = "64";
        return start;
    }

    /// <summary>The same with the program's own runtime settings, and with some words before <c>dotnet</c>.</summary>
    public static ProcessStartInfo Through(string[] launcher, string program, IEnumerable<string> arguments)
    {
        var dotnet = Environment.ProcessPath is { } host && Path.GetFileNameWithoutExtension(host) == "dotnet" ? host : "dotnet";
        string[] words = [.. launcher, dotnet, Path.Combine(AppContext.BaseDirectory, program), .. arguments];
        return new(words[0], words[1..]) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
    }

    /// <summary>Sends a signal to any process; false if there is none.</summary>
    public static bool TrySend(int process, ProcessSignal signal) => SendSignal(process, (int)signal) == 0;

    /// <summary>Starts a server on a free port and waits until it listens.</summary>
    public static async Task<ServerProcess> StartAsync(string data, params string[] options)
    {
        var server = new ServerProcess(Command(data, options));
        server.Url = await server._heard.Task;
        return server;
    }

    /// <summary>Starts another program of ours and waits for a line that begins like this; its rest is the address.</summary>
    public static async Task<ServerProcess> StartProgramAsync(string program, string awaited, params string[] arguments)
    {
        var process = new ServerProcess(Program(program, arguments), awaited);
        process.Url = await process._heard.Task;
        return process;
    }

    /// <summary>Starts any program, and waits for nothing.</summary>
    /// <param name="read">Gets every line that it prints.</param>
    public static ServerProcess Start(ProcessStartInfo start, Action<string>? read = null, string awaited = Listening)
    {
        // A "synod serve" that ran in this process has set these for itself. A silo that inherited them would run its continuations on
        // its only socket thread, where a read of the index's blobs waits for that same thread.
        start.Environment.Remove("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS");
        start.Environment.Remove("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT");
        (start.RedirectStandardOutput, start.RedirectStandardError) = (true, true);
        return new ServerProcess(start, awaited, read);
    }

    /// <summary>Starts a server whose files cannot grow past a size: a full disk that needs no disk.</summary>
    public static async Task<ServerProcess> StartWithFullDiskAsync(string data, int maxFileKib)
    {
        var command = After($"trap '' XFSZ; ulimit -f {maxFileKib}", Command(data, []));

        // The runtime maps its code through a large file in memory unless it is told not to; that is no file of ours.
        command.Environment["DOTNET_EnableWriteXorExecute"] = "0";
        var server = new ServerProcess(command);
        server.Url = await server._heard.Task;
        return server;
    }

    /// <summary>Starts a server that may have so many files open, sockets among them.</summary>
    public static async Task<ServerProcess> StartWithFewFilesAsync(string data, int maxFiles)
    {
        var server = new ServerProcess(After($"ulimit -n {maxFiles}", Command(data, [])));
        server.Url = await server._heard.Task;
        return server;
    }

    /// <summary>Starts a server that has so much memory for its objects, as one has in a small container.</summary>
    /// <param name="hasSmallGen0">True to give new objects a sixteenth of the heap, as docs/reference/limits.md advises.</param>
    public static async Task<ServerProcess> StartWithLittleMemoryAsync(string data, int mebibytes, bool hasSmallGen0 = false)
    {
        var command = Command(data, []);
        command.Environment["DOTNET_GCHeapHardLimit"] = (mebibytes << 20).ToString("x", CultureInfo.InvariantCulture);
        if (hasSmallGen0)
        {
            command.Environment["DOTNET_GCGen0MaxBudget"] = ((mebibytes << 20) / 16).ToString("x", CultureInfo.InvariantCulture);
        }

        // The .runsettings file sets a youngest generation larger than this whole heap. With both, .NET's collector crashes now and then.
        command.Environment.Remove("DOTNET_GCgen0size");

        // It also crashes when so small a heap is nearly full. This makes it compact earlier, within the same limit.
        command.Environment["DOTNET_GCConserveMemory"] = "7";
        var server = new ServerProcess(command);
        server.Url = await server._heard.Task;
        return server;
    }

    /// <summary>Starts a server whose output goes to a full pipe that nobody reads. It waits for nothing.</summary>
    public static ServerProcess StartUnread(string data, string pipe, params string[] options) => new(After(
        $"mkfifo '{pipe}'; exec 3<>'{pipe}'; dd if=/dev/zero of='{pipe}' bs=4096 oflag=nonblock 2>/dev/null; exec 1>&3 2>&3",
        Command(data, options)));

    /// <summary>Runs a server that is expected to refuse to start.</summary>
    /// <returns>Its exit code and what it said.</returns>
    public static async Task<(int ExitCode, string Output)> RunToEndAsync(string data, params string[] options)
    {
        await using var server = new ServerProcess(Command(data, options));
        _ = server._heard.Task.Exception;
        await server._process.WaitForExitAsync();
        return (server._process.ExitCode, server.Output);
    }

    /// <summary>Starts a server and kills it as soon as it prints a line that begins like this.</summary>
    public static async Task KillAtAsync(string data, string line, params string[] options)
    {
        await using var server = new ServerProcess(Command(data, options), line);
        await server._heard.Task;
        await server.KillAsync();
    }

    /// <summary>Waits for another line that begins like this and is yet to come.</summary>
    public Task HearAsync(string line)
    {
        lock (_output)
        {
            (_awaited, _heard) = (line, new(TaskCreationOptions.RunContinuationsAsynchronously));
            return _heard.Task;
        }
    }

    /// <summary>SIGSTOP: its process stands still, and its connections stay open.</summary>
    public void Suspend() => Send(ProcessSignal.Suspend);

    /// <summary>SIGCONT: it goes on after <see cref="Suspend"/>.</summary>
    public void Resume() => Send(ProcessSignal.Continue);

    /// <summary>Sends a signal; false if it has ended.</summary>
    public bool TrySend(ProcessSignal signal) => !HasEnded && TrySend(Id, signal);

    public void Send(ProcessSignal signal)
    {
        if (!TrySend(signal))
        {
            throw Ended();
        }
    }

    /// <summary>Ends its standard input.</summary>
    public void EndInput() => _process.StandardInput.Close();

    /// <summary>SIGKILL: no warning, no flush.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    /// <summary>Waits for its end.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> EndAsync()
    {
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    /// <summary>SIGTERM: what an operator and an orchestrator send.</summary>
    /// <returns>The exit code.</returns>
    public async Task<int> StopAsync()
    {
        Send(ProcessSignal.Terminate);
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    public async ValueTask DisposeAsync()
    {
        if (!HasEnded)
        {
            await KillAsync();
        }

        _isDisposed = true;
        _process.Dispose();
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int SendSignal(int process, int signal);

    private static async Task MeasureStartAsync(Task heard)
    {
        using var time = new FixtureTime("A server or silo in a child process");
        await heard.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // Runs a command in a shell, after a preparing shell command.
    private static ProcessStartInfo After(string preparation, ProcessStartInfo command)
    {
        string[] arguments = ["-c", $"{preparation}; exec \"$0\" \"$@\"", command.FileName, .. command.ArgumentList];
        command.FileName = "bash";
        command.ArgumentList.Clear();
        foreach (var argument in arguments)
        {
            command.ArgumentList.Add(argument);
        }

        return command;
    }

    /// <summary>Asks until the server is ready.</summary>
    public async Task UntilReadyAsync()
    {
        using var http = new HttpClient { BaseAddress = new Uri(Url) };
        await Pause.UntilAsync(
            async () =>
            {
                using var answer = await http.GetAsync("/health/ready");
                return answer.IsSuccessStatusCode;
            },
            CancellationToken.None);
    }

    private static ProcessStartInfo Command(string data, string[] options) =>
        Program("Synod.Server.dll", options.Contains("--urls")
            ? ["--data", data, .. options]
            : ["--data", data, "--urls", "http://127.0.0.1:0", .. options]);

    private InvalidOperationException Ended() => new("The server ended: " + Output);

    private void Hear(string? line)
    {
        if (line is null)
        {
            return;
        }

        _read?.Invoke(line);
        lock (_output)
        {
            _output.AppendLine(line);
            if (IsInPatientLane && line.StartsWith(Listening, StringComparison.Ordinal))
            {
                _heard.TrySetException(new InvalidOperationException(NeedsLane));
            }

            if (line.StartsWith(_awaited, StringComparison.Ordinal))
            {
                _heard.TrySetResult(line[_awaited.Length..]);
            }
        }
    }
}
