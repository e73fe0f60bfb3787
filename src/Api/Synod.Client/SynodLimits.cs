using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <summary>Changes the debit limits of many accounts.</summary>
public static class SynodLimits
{
    // An attempt is lost only to another change of the same account that succeeded.
    private const int MaxAttempts = 10;

    private const int ChangesAtOnce = 32;

    /// <summary>
    /// Changes the debit limits of all accounts with a prefix, as when a tenant changes its plan. A changed limit keeps what is used in the
    /// present period. It needs the permission <c>manage</c>, and a dry run only <c>read</c>.
    /// </summary>
    /// <remarks>
    /// Each account is changed by itself, and only if it differs from the plan. So after a failure or a cancellation, call it again. An
    /// account that is opened meanwhile may be missed, and gets the limits of the chart: change the chart first.
    /// </remarks>
    /// <param name="progress">Gets each account, in the order of the ids and one at a time; null for no reports.</param>
    /// <exception cref="ArgumentException">The plan is malformed.</exception>
    /// <exception cref="SynodException">A request has failed. Some accounts may have been changed.</exception>
    public static async Task<LimitPlanResult> ChangeLimitsAsync(
        this ISynodClient client, LedgerName ledger, LimitPlan plan, IProgress<LimitOutcome>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(plan);
        if (plan.Problem() is { } problem)
        {
            throw new ArgumentException(problem, nameof(plan));
        }

        var total = 0L;
        var changed = 0L;
        await foreach (var ids in ListAsync(client, ledger, plan, cancellationToken))
        {
            var accounts = await client.ReadAccountsAsync(ledger, ids, cancellationToken);
            foreach (var outcome in await Task.WhenAll(accounts.Select(one => ChangeAsync(client, ledger, plan, one, cancellationToken))))
            {
                total++;
                changed += outcome.IsChanged ? 1 : 0;
                progress?.Report(outcome);
            }
        }

        return new LimitPlanResult(total, changed);
    }

    private static async IAsyncEnumerable<AccountId[]> ListAsync(
        ISynodClient client, LedgerName ledger, LimitPlan plan, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var query = new AccountQuery { Prefix = plan.Prefix, Asset = plan.Asset };
        var ids = new List<AccountId>();
        await foreach (var account in client.FindAccountsAsync(ledger, query, cancellationToken: cancellationToken))
        {
            ids.Add(account.Id);
            if (ids.Count == ChangesAtOnce)
            {
                yield return [.. ids];
                ids.Clear();
            }
        }

        if (ids.Count > 0)
        {
            yield return [.. ids];
        }
    }

    private static async Task<LimitOutcome> ChangeAsync(
        ISynodClient client, LedgerName ledger, LimitPlan plan, AccountDetails account, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            DebitLimit[] before = [.. (account.DebitLimits ?? []).Select(limit => limit.ToLimit())];
            var outcome = new LimitOutcome(account.Id, before, plan.ApplyTo(before));
            if (plan.IsDryRun || !outcome.IsChanged)
            {
                return outcome;
            }

            try
            {
                var removed = before.Select(limit => limit.Per).Except(outcome.After.Select(limit => limit.Per)).ToArray();
                var change = new ChangeAccount(account.Id, account.Revision)
                {
                    DebitLimits = [.. outcome.After.Select(limit => limit with { CapsIncoming = plan.CapsIncoming })],
                    RemoveLimits = removed is [] ? null : removed,
                };
                await client.ChangeAccountAsync(ledger, change, cancellationToken);
                return outcome;
            }
            catch (SynodProblemException e) when (e.IsOvertakenChange && attempt < MaxAttempts)
            {
                // Sending the limits that were read would undo the other change.
                account = await client.ReadAccountAsync(ledger, account.Id, cancellationToken: cancellationToken);
            }
        }
    }
}
