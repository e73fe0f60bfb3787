using Synod.Engine.Shards;

namespace Synod.Engine.Ledgers;

/// <summary>
/// Changes a ledger's chart of accounts: first on shard 0, which orders all changes, then on the other shards. If a failure interrupts the
/// change, sending the same rules again completes it. A refusal throws a <see cref="RefusedException"/>.
/// </summary>
/// <param name="Revision">
/// The revision on which the caller based the change, which is refused if the chart has changed since; null for any.
/// </param>
public sealed record ChangeChart(IReadOnlyList<ChartRule> Rules, int? Revision) : ILedgerQuery<ChartView>
{
    /// <summary>The declaration that makes this change, and is recorded with it; null for any other change.</summary>
    public ChartDeclaration? Declaration { get; init; }

    /// <summary>True to remove the recorded declaration.</summary>
    public bool Releases { get; init; }

    /// <inheritdoc/>
    public string Kind => IsEdit ? "change-chart" : "declare-chart";

    /// <inheritdoc/>
    public bool IsWrite => true;

    private bool IsEdit => Declaration is null && !Releases;

    async ValueTask<ChartView> ILedgerQuery<ChartView>.ExecuteAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        if (ledger.Info.Name == LedgerName.Directory)
        {
            throw new LedgerNotFoundException(ledger.Info.Name.Value);
        }

        while (true)
        {
            var (chart, declaration) = await NextAsync(ledger, cancellationToken);
            switch (await SubmitAsync(ledger.Shards[0], new SetChart(chart) { Declaration = declaration?.ToText() ?? "" }))
            {
                case CommandResult.Refused { Why.Code: RefusalCode.ChartChanged }:
                    continue;
                case CommandResult.Refused refused:
                    throw new RefusedException(refused.Why);
                case CommandResult.Failed failed:
                    throw failed.Why;
            }

            // A refusal from another shard is ignored: it means that the shard already has a later revision.
            var others = await Task.WhenAll(ledger.Shards.Skip(1).Select(SetAsync));
            return others.OfType<CommandResult.Failed>().FirstOrDefault() is { Why: var why }
                ? throw new OutcomeUnknownException("The chart has not reached every shard. Send the same rules again.", why)
                : new ChartView(chart, IsComplete: true) { Declaration = declaration };

            Task<CommandResult> SetAsync(IShard shard) => SubmitAsync(shard, new SetChart(chart));
        }
    }

    private static async Task<CommandResult> SubmitAsync(IShard shard, SetChart set) =>
        (await shard.SubmitAsync([set], default, CancellationToken.None))[0];

    private static RefusedException RefuseEdit(LedgerName ledger) => new(new(
        RefusalCode.LedgerConflict,
        $"An application declares the chart of '{ledger}'. Change the declaration, or set AllowsEdits in it. "
        + "If no application declares the chart any longer, run 'synod chart release'."));

    // A new declaration raises the revision too, so the revision guards both the rules and the declaration.
    private async Task<(Chart, ChartDeclaration?)> NextAsync(LedgerShards ledger, CancellationToken cancellationToken)
    {
        // Choose the chart's next revision above those of all shards, since after a restore another shard can be ahead of shard 0. That
        // cannot happen otherwise, because shard 0 gets each change first and is read last.
        var others = await Task.WhenAll(ledger.Shards.Skip(1).Select(shard => shard.RunAsync(new FindChart(), cancellationToken).AsTask()));
        var (current, recorded) = await ledger.Shards[0].RunAsync(new FindRecordedChart(), cancellationToken);
        var declaration = IsEdit ? recorded : Declaration;

        // A retry still names the revision from before its own change, so an older revision is accepted if the rules are the same.
        var isSame = current.Equals(Chart.Create(current.Revision, Rules)) && declaration == recorded;
        if (IsEdit && !isSame && recorded is { AllowsEdits: false })
        {
            throw RefuseEdit(ledger.Info.Name);
        }

        if (Revision is { } read && (isSame ? read > current.Revision : read != current.Revision))
        {
            throw new RefusedException(new(RefusalCode.ChartChanged, $"The chart was changed: its revision is {current.Revision}."));
        }

        if (current.RefusalOfLimitsIn(Rules) is { } refusal)
        {
            throw new RefusedException(refusal);
        }

        var next = others.Append(current).Max(chart => chart.Revision) + 1;
        var chart = isSame && Array.TrueForAll(others, other => other.Revision < current.Revision || other.Equals(current))
            ? current
            : Chart.Create(next, Rules) ?? throw new RefusedException(new(
                RefusalCode.LimitReached,
                $"A chart can have at most {Setting.MaxBytes} bytes of text, so only the first {Chart.CountFitting(next, Rules)} of these "
                + $"{Rules.Count} rules fit. Cover several accounts with one pattern."));
        return (chart, declaration);
    }
}
