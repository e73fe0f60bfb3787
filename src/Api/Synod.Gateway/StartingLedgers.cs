using System.ComponentModel;

namespace Synod.Gateway;

/// <summary>
/// The ledgers of a host, which are not always open: the host listens before it opens them, and gives them up to a newer process. While
/// they are closed, every call is refused with the reason.
/// </summary>
/// <remarks>
/// A host binds its addresses before it touches its store. So a second start fails at the address in use, and the first process keeps
/// running.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class StartingLedgers : ILedgerService, IServiceHealth, IServiceFacts
{
    private static readonly UnavailableException Starting = new(UnavailableReason.Starting, "The server is starting.");

    private volatile ILedgerService? _opened;
    private volatile ILedgerService? _watched;
    private volatile UnavailableException _why = Starting;

    /// <inheritdoc/>
    public IServiceHealth Health => this;

    /// <inheritdoc/>
    public IServiceFacts Facts => this;

    UnavailableException? IServiceHealth.Unavailable => _opened is { } ledgers ? ledgers.Health.Unavailable : Closed;

    TimeSpan IServiceHealth.AheadOfClock => _opened?.Health.AheadOfClock ?? TimeSpan.Zero;

    IReadOnlyList<string> IServiceHealth.Warnings => Progress?.Warnings ?? [];

    IReadOnlyList<Trouble> IServiceHealth.Troubles => Progress?.Troubles ?? [];

    ServiceRole? IServiceHealth.Role => Progress?.Role;

    IReadOnlyList<ReplicaReport> IServiceHealth.ReplicaReports => _opened?.Health.ReplicaReports ?? [];

    bool? IServiceHealth.IsFollowing => _opened?.Health.IsFollowing;

    string? IServiceFacts.SiloAlias => _opened?.Facts.SiloAlias;

    Webhooks? IServiceFacts.Webhooks => _opened?.Facts.Webhooks;

    // The health of the ledgers, also while they are being opened.
    private IServiceHealth? Progress => (_opened ?? _watched)?.Health;

    // A fresh exception for each caller: an exception object is not to be thrown twice at once.
    private UnavailableException Closed => new(_why.Reason, _why.Message, _why);

    private ILedgerService Ledgers => _opened ?? throw Closed;

    /// <summary>Reports the progress of ledgers that are being opened.</summary>
    public void Watch(ILedgerService ledgers)
    {
        var why = Starting;
        _watched = ledgers;
        _why = why;
    }

    /// <summary>Hands all further calls to the ledgers.</summary>
    public void Open(ILedgerService ledgers) => _opened = ledgers;

    /// <summary>Refuses all further calls, until ledgers are opened again.</summary>
    public void Close(UnavailableException why)
    {
        _why = why;
        _watched = null;
        _opened = null;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<CommandResult>> SubmitAsync(
        LedgerName ledger, IReadOnlyList<Command> commands, BatchOptions? batch, CancellationToken cancellationToken) =>
        Ledgers.SubmitAsync(ledger, commands, batch, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<T> RunAsync<T>(Operation<T> operation, CancellationToken cancellationToken) =>
        Ledgers.RunAsync(operation, cancellationToken);

    ValueTask<UnavailableException?> IServiceHealth.CheckAsync(CancellationToken cancellationToken) =>
        _opened?.Health.CheckAsync(cancellationToken) ?? new(Closed);

    ValueTask<UnavailableException?> IServiceHealth.CheckWholeAsync(CancellationToken cancellationToken) =>
        _opened?.Health.CheckWholeAsync(cancellationToken) ?? new(Closed);

    ValueTask<UnavailableException?> IServiceHealth.CheckVotingAsync(CancellationToken cancellationToken) =>
        _opened?.Health.CheckVotingAsync(cancellationToken) ?? new(Closed);

    ValueTask<ServiceStatus> IServiceHealth.StatusAsync(CancellationToken cancellationToken) =>
        Progress?.StatusAsync(cancellationToken) ?? new(new ServiceStatus(Closed));

    string? IServiceFacts.FindLeaderAlias(LedgerName ledger) => _opened?.Facts.FindLeaderAlias(ledger);

    bool IServiceFacts.MaySpanShards(LedgerName ledger) => _opened?.Facts.MaySpanShards(ledger) ?? true;

    Proofs.Timeline IServiceFacts.TimelineOf(LedgerName ledger) => Ledgers.Facts.TimelineOf(ledger);
}
