using Synod.Client;

namespace Synod.Cli;

/// <summary>The surroundings of the program, which tests replace.</summary>
public sealed record CliHost
{
    /// <summary>Results.</summary>
    public required TextWriter Out { get; init; }

    /// <summary>Messages and progress.</summary>
    public required TextWriter Error { get; init; }

    /// <summary>True if <see cref="Error"/> is a terminal. Progress bars are shown only then.</summary>
    public bool IsInteractive { get; init; }

    /// <summary>The answers of a person at a terminal; null in a script, which is asked nothing.</summary>
    public TextReader? In { get; init; }

    /// <summary>Columns that a table on <see cref="Out"/> may take.</summary>
    public int Width { get; init; } = 120;

    /// <summary>Environment variables by name; null for one that is not set.</summary>
    public Func<string, string?> Environment { get; init; } = System.Environment.GetEnvironmentVariable;

    /// <summary>The clock.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Creates the HTTP handler, which is disposed of after the command.</summary>
    public Func<HttpMessageHandler> Transport { get; init; } =
        () => new SocketsHttpHandler { AllowAutoRedirect = false, MaxConnectionsPerServer = 64 };

    /// <summary>How often and how long requests are repeated; the option <c>--timeout</c> overrides the total time.</summary>
    public RetryPolicy Retry { get; init; } = new() { MaxAttempts = 100 };
}
