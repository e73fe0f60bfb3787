using System.Runtime.CompilerServices;

namespace Synod.Client;

/// <summary>Extension methods of <see cref="ISynodClient"/> for the debit limits of new accounts, and of many accounts.</summary>
public static class SynodLimits
{
    // An attempt is lost only to another change of the same account that succeeded.
    private const int MaxAttempts = 10;

    private const int ChangesAtOnce = 32;

    // An account's first change gives it its limits, whether they come from the chart or from OpenAccountWithLimitsAsync.
    private const int RevisionOfFirstLimits = 1;

    /// <summary>Opens an account, and gives it debit limits. It needs the permission <c>manage</c>, and is safe to retry.</summary>
    /// <remarks>
    /// These are two requests, so use the account only after the call has returned. Only <see cref="ChartRule.DebitLimits"/> gives an
    /// account its limits in the same step. An account that was changed since it got limits keeps those that it has, and gets only the
    /// missing ones.
    /// </remarks>
    /// <param name="limits">At most one limit for each period. They replace the chart's limits for the same periods.</param>
    /// <returns>The account in its current state.</returns>
    /// <exception cref="ArgumentException">A limit is malformed. Nothing was sent.</exception>
    /// <exception cref="SynodException">A request has failed. The account may be open without its limits, so call again.</exception>
    public static async Task<Written<AccountDetails>> OpenAccountWithLimitsAsync(
        this ISynodClient client, LedgerName ledger, OpenAccount account, IReadOnlyList<DebitLimit> limits,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(limits);
        if (DebitLimit.ProblemOf(limits) is { } problem)
        {
            throw new ArgumentException(problem, nameof(limits));
        }

        var opened = await client.OpenAccountAsync(ledger, account, cancellationToken);
        var (_, limited) = await ChangeAsync(client, ledger, opened.Value, ChangeOf, cancellationToken);
        return opened with { Value = limited };

        ChangeAccount? ChangeOf(AccountDetails read)
        {
            var before = LimitsOf(read);
            var preferredFirst = read.Revision <= RevisionOfFirstLimits ? limits.Concat(before) : before.Concat(limits);
            DebitLimit[] after = [.. preferredFirst.DistinctBy(limit => limit.Per)];
            return after.All(limit => before.Contains(limit)) ? null : new ChangeAccount(read.Id, read.Revision) { DebitLimits = after };
        }
    }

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
            foreach (var outcome in await Task.WhenAll(accounts.Select(one => ApplyAsync(client, ledger, plan, one, cancellationToken))))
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

    private static async Task<LimitOutcome> ApplyAsync(
        ISynodClient client, LedgerName ledger, LimitPlan plan, AccountDetails account, CancellationToken cancellationToken)
    {
        var (basis, _) = await ChangeAsync(client, ledger, account, ChangeOf, cancellationToken);
        return OutcomeOf(basis);

        LimitOutcome OutcomeOf(AccountDetails read) => new(read.Id, LimitsOf(read), plan.ApplyTo(LimitsOf(read)));

        ChangeAccount? ChangeOf(AccountDetails read)
        {
            var outcome = OutcomeOf(read);
            if (plan.IsDryRun || !outcome.IsChanged)
            {
                return null;
            }

            var removed = outcome.Before.Select(limit => limit.Per).Except(outcome.After.Select(limit => limit.Per)).ToArray();
            return new ChangeAccount(read.Id, read.Revision)
            {
                DebitLimits = [.. outcome.After.Select(limit => limit with { CapsIncoming = plan.CapsIncoming })],
                RemoveLimits = removed is [] ? null : removed,
            };
        }
    }

    /// <summary>Makes a change that depends on the account as it was read, and reads it again if another change comes first.</summary>
    /// <param name="changeOf">The change for an account; null if it needs none.</param>
    private static async Task<(AccountDetails Before, AccountDetails After)> ChangeAsync(
        ISynodClient client, LedgerName ledger, AccountDetails account, Func<AccountDetails, ChangeAccount?> changeOf,
        CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            if (changeOf(account) is not { } change)
            {
                return (account, account);
            }

            try
            {
                return (account, await client.ChangeAccountAsync(ledger, change, cancellationToken));
            }
            catch (SynodProblemException e) when (e.IsOvertakenChange && attempt < MaxAttempts)
            {
                // Sending the limits that were read would undo the other change.
                account = await client.ReadAccountAsync(ledger, account.Id, cancellationToken: cancellationToken);
            }
        }
    }

    private static DebitLimit[] LimitsOf(AccountDetails account) => [.. (account.DebitLimits ?? []).Select(limit => limit.ToLimit())];
}
