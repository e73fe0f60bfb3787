using System.CommandLine;
using Synod.Client;
using Synod.Engine.Access;
using Synod.Engine.Ports;
using Synod.Hosting;
using Synod.Proofs;
using Synod.Server;
using Synod.Silo;
using Synod.Storage.Sqlite;
using Synod.Storage.Tables;

namespace Synod.Cli;

/// <summary>Runs a command's action and turns its exceptions into an exit code and a message.</summary>
internal static class CommandRunner
{
    /// <summary>Gives a command its action.</summary>
    public static T Does<T>(this T command, CommonOptions options, Func<CommandSession, Task<ExitCode>> action)
        where T : Command
    {
        command.SetAction(async (parsed, cancellationToken) =>
        {
            await using var session = new CommandSession(options, parsed, cancellationToken);
            return (int)await GuardAsync(session.Output, () => RunAsync(session, action), cancellationToken);
        });
        return command;
    }

    /// <summary>Gives a command an action that reports failure only by throwing.</summary>
    public static T Does<T>(this T command, CommonOptions options, Func<CommandSession, Task> action)
        where T : Command => command.Does(options, async session =>
        {
            await action(session);
            return ExitCode.Ok;
        });

    /// <summary>Runs an action, and reports a failure as text, and as JSON if requested.</summary>
    public static async Task<ExitCode> GuardAsync(
        CommandOutput output, Func<Task<ExitCode>> action, CancellationToken cancellationToken)
    {
        try
        {
            return await action();
        }
        catch (CliException exception)
        {
            return output.Fail(exception.Code, exception.Message);
        }
        catch (ScratchException exception)
        {
            return output.Fail(ExitCode.Unavailable, exception.Message);
        }
        catch (SynodProblemException exception)
        {
            return output.Fail(CodeOf(exception.Status), exception.Message, exception.Problem);
        }
        catch (Exception exception) when (exception is SynodOutcomeUnknownException or SynodProtocolException { IsOutcomeUnknown: true })
        {
            return output.Fail(ExitCode.OutcomeUnknown, exception.Message + " Repeat the command with the same id.");
        }
        catch (Exception exception) when (exception is SynodException or StoreException or NoQuorumException)
        {
            return output.Fail(ExitCode.Unavailable, exception.Message);
        }
        catch (Exception exception) when (exception is AcceptorChangeException or KeyRefusedException or GrainStateException)
        {
            return output.Fail(ExitCode.Refused, exception.Message);
        }
        catch (ProofException exception)
        {
            return output.Fail(ExitCode.VerificationFailed, exception.Message);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ServerStartException
            or KeyFileException or StoreDirectoryException or TableStoreException or SiloStartException or NodeRefusedException)
        {
            return output.Fail(ExitCode.Usage, exception.Message);
        }
        catch (OutOfMemoryException)
        {
            return output.Fail(ExitCode.Unavailable,
                "synod ran out of memory. Raise its memory limit, or use a computer with more memory.");
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return output.Fail(ExitCode.Interrupted, "Interrupted.");
        }
        catch (Exception exception)
        {
            // The last line of defence: a defect must not look like an answer about the ledger.
            return output.Fail(ExitCode.Defect, "synod hit a bug. Please report it with this text.\n" + exception);
        }
    }

    // A refusal is shown in the CLI's terms: with the variable for the key, commands, and times in the ledger's time zone.
    private static async Task<ExitCode> RunAsync(CommandSession session, Func<CommandSession, Task<ExitCode>> action)
    {
        try
        {
            return await action(session);
        }
        catch (SynodProblemException exception) when (exception.Status == 401)
        {
            var advice = session.ApiKey is null
                ? $"This service requires an API key. Set {CommonOptions.ApiKeyVariable} to the key's secret."
                : $"The service rejected the API key. Set {CommonOptions.ApiKeyVariable} to the secret of a valid key, not to its name.";

            // A service that has no key yet says how to create one.
            return session.Output.Fail(ExitCode.Refused, $"{advice}\n{exception.Message}", exception.Problem);
        }
        catch (SynodProblemException exception) when (exception.Problem.DebitLimit is { } limit)
        {
            var calendar = await session.ShownCalendarAsync();
            var message = $"{calendar.ShowIn(exception.Message)}\n{LimitTexts.AdviceOn(limit, session)}";
            return session.Output.Fail(ExitCode.Refused, message, exception.Problem);
        }
        catch (SynodProblemException exception) when (LedgerTimes.HasTime(exception.Message))
        {
            var calendar = await session.ShownCalendarAsync();
            return session.Output.Fail(CodeOf(exception.Status), calendar.ShowIn(exception.Message), exception.Problem);
        }
    }

    /// <summary>The exit code for the status of a problem.</summary>
    public static ExitCode CodeOf(int status) => status switch
    {
        429 => ExitCode.Unavailable,
        504 => ExitCode.OutcomeUnknown,
        >= 400 and < 500 => ExitCode.Refused,
        _ => ExitCode.Unavailable,
    };
}

/// <summary>One run of one command: its options, its output, and a client made when it is first asked for.</summary>
internal sealed class CommandSession(CommonOptions options, ParseResult parsed, CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly List<IAsyncDisposable?> _kept = [];
    private HttpClient? _http;
    private SynodClientOptions? _clientOptions;
    private bool _reportsOutages;
    private SynodClient? _client;

    public CliHost Host => options.Host;

    public ParseResult Line => parsed;

    public CancellationToken Cancel => cancellationToken;

    public CommandOutput Output { get; } = new(options.Host, parsed.GetValue(options.Json));

    public LedgerName Ledger => Get(options.Ledger);

    /// <summary>The ledger, or null where the command can do without and none was named.</summary>
    public LedgerName? OptionalLedger => OrNull(options.OptionalLedger);

    /// <summary>The ledger, or null for a command that has none.</summary>
    public LedgerName? AnyLedger => OrNull(options.Ledger);

    /// <summary>The ledger that was named on the command line itself; null if none was.</summary>
    public LedgerName? NamedLedger => OrNull(options.NamedLedger);

    public bool InMinorUnits => Get(options.MinorUnits);

    /// <summary>The API key; null for none. The option's parser does not check it, since its refusal would print the secret.</summary>
    public string? ApiKey => Get(options.ApiKey) switch
    {
        null or "" => null,
        var key when SynodClientOptions.CanBeKey(key) => key,
        _ => throw CliException.Usage(
            $"The API key has a character that no key has, such as a space within it. Check --api-key and {CommonOptions.ApiKeyVariable}."),
    };

    /// <summary>The given <c>--server</c> after a space, or nothing. An advised command without it would reach another service.</summary>
    public string ServerArgument =>
        Has(options.Server) ? " --server " + Texts.ShellWord(string.Join(',', Get(options.Server).Select(url => url.OriginalString))) : "";

    /// <summary>The same for <c>--ledger</c>.</summary>
    public string LedgerArgument =>
        Has(options.Ledger) || Has(options.OptionalLedger) ? $" --ledger {(Has(options.Ledger) ? Ledger : OptionalLedger)}" : "";

    public SynodClient Client => _client ??= ClientOf(Get(options.Server));

    public T Get<T>(Option<T> option) => option is TextOption<T> text && parsed.GetResult(option) is null
        ? text.Fallback()
        : parsed.GetValue(option)!;

    /// <summary>True if an option was given.</summary>
    public bool Has<T>(Option<T> option) => parsed.GetResult(option) is { Implicit: false };

    public T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    /// <summary>Makes <see cref="Client"/> for a command that gets proofs.</summary>
    public SynodClient ClientForProofs(Option<bool> witnessed, WitnessPolicy? policy = null) =>
        _client = ClientOf(Get(options.Server), Get(witnessed), policy);

    /// <summary>A client of the service at its addresses; one service for each run of a command.</summary>
    public SynodClient ClientOf(IReadOnlyList<Uri> addresses, bool isWitnessed = false, WitnessPolicy? policy = null)
    {
        var transport = new ConnectionNotice(addresses, Output, () => _reportsOutages) { InnerHandler = Host.Transport() };

        // The client has its own timeouts. HttpClient's would silently cut a long answer off.
        _http = new HttpClient(transport) { Timeout = System.Threading.Timeout.InfiniteTimeSpan };
        _clientOptions = new SynodClientOptions
        {
            Addresses = addresses,
            ApiKey = ApiKey,
            Clock = Host.Clock,
            Retry = Host.Retry with { TotalTime = Get(options.Timeout) },
            Witnessed = isWitnessed,
            Witnesses = policy,
        };
        return new SynodClient(_http, _clientOptions);
    }

    /// <summary>Reports each lost connection, for a command that runs until Ctrl-C and would otherwise wait in silence.</summary>
    public void ReportOutages() => _reportsOutages = true;

    /// <summary>A client that retries without a limit, on the connections of <see cref="Client"/>. Use that one first.</summary>
    public SynodClient CreateEndlessClient()
    {
        ReportOutages();
        var retry = Host.Retry with { MaxAttempts = int.MaxValue, TotalTime = TimeSpan.MaxValue };
        return new SynodClient(_http!, _clientOptions! with { Retry = retry });
    }

    /// <summary>Warns of a file that was written for a service, if the service's user cannot read it.</summary>
    public void CheckOwner(string path)
    {
        if (FileOwner.Warning(path) is { } warning)
        {
            Output.Note("Warning: " + warning);
        }
    }

    /// <summary>Keeps something open until the command ends.</summary>
    public T Keep<T>(T open)
        where T : IAsyncDisposable?
    {
        _kept.Add(open);
        return open;
    }

    public async ValueTask DisposeAsync()
    {
        _http?.Dispose();
        foreach (var open in _kept.OfType<IAsyncDisposable>())
        {
            await open.DisposeAsync();
        }
    }

    private LedgerName? OrNull(Option<LedgerName> option) => Get(option) is { Value.Length: > 0 } ledger ? ledger : null;
}
