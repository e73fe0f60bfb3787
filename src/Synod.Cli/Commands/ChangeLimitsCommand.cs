using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod account change-limits</c>.</summary>
internal sealed class ChangeLimitsCommand
{
    private const int MaxExamples = 10;

    private readonly Argument<string> _prefix = new("PREFIX") { Description = "The beginning of the accounts' ids, such as agents:." };

    private readonly Option<TypedLimit[]> _limits = Parsed.Options(
        "--set-limit", "LIMIT",
        "Set or change one debit limit, and keep the rest: day=100.00, week=100.00,start=7,warn=80, or month=none. Repeatable.",
        TypedLimit.Parse);

    private readonly Option<Asset?> _asset = Parsed.Option<Asset?>(
        "--asset", "CODE/SCALE", "Only accounts of this asset. Required if the accounts have several.", text => TypedAsset.Parse(text));

    private readonly Option<bool> _capsIncoming = DebitLimitOptions.CapsIncomingOption();
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Show the changes without making them." };

    public static Command Build(CommonOptions options)
    {
        var self = new ChangeLimitsCommand();
        var command = new Command("change-limits", "Change the debit limits of all accounts with a prefix. It is safe to repeat.")
        {
            self._prefix, options.Ledger, self._limits, self._capsIncoming, self._asset, self._dryRun, options.MinorUnits,
        };
        return options.Online(command).Does(options, self.RunAsync);
    }

    private static void Show(CommandSession session, Asset asset, LimitsReport report) =>
        session.Output.Result(report, CliJson.Default.LimitsReport, console =>
        {
            console.WriteFields(
                ("accounts", $"{report.Accounts}"), (report.DryRun ? "would change" : "changed", $"{report.Changed}"),
                ("already as planned", $"{report.Accounts - report.Changed}"));
            if (report.Examples.Count > 0)
            {
                console.WriteTable(
                    [report.Changed > MaxExamples ? $"first {MaxExamples} accounts" : "account", "before", "after"],
                    report.Examples.Select(one => new[] { one.Account.Value, TextOf(one.Before, asset), TextOf(one.After, asset) }));
            }
        });

    private static string TextOf(IReadOnlyList<DebitLimit> limits, Asset asset) =>
        limits is [] ? "none" : string.Join(' ', limits.Select(limit => TypedLimit.TextOf(limit, asset)));

    private async Task RunAsync(CommandSession session)
    {
        if (!session.Has(_limits))
        {
            throw CliException.Usage("Give at least one --set-limit, such as --set-limit day=100.00.");
        }

        var accounts = await CountAsync(session);
        LimitChange[] changes = [.. session.Get(_limits).Select(typed => typed.ToChange(accounts.Asset, session.InMinorUnits))];
        var plan = new LimitPlan(session.Get(_prefix), accounts.Asset, changes)
        {
            IsDryRun = session.Get(_dryRun),
            CapsIncoming = session.Get(_capsIncoming),
        };
        if (plan.Problem() is { } problem)
        {
            throw CliException.Usage(problem);
        }

        var examples = new List<LimitOutcome>();
        try
        {
            var result = await session.Output.WithProgressAsync(
                plan.IsDryRun ? "Checking limits" : "Changing limits", accounts.Accounts,
                bar => session.Client.ChangeLimitsAsync(session.Ledger, plan, new Tracker(bar, examples), session.Cancel), "accounts");
            Show(session, plan.Asset, new LimitsReport(plan.IsDryRun, result.Accounts, result.Changed, examples));
        }
        catch (Exception e) when (!plan.IsDryRun && e is SynodException or OperationCanceledException)
        {
            session.Output.Note("Some accounts may have the new limits. Repeat the command to change the others.");
            throw;
        }
    }

    // The accounts of the one asset that the amounts are in.
    private async Task<GroupBalance> CountAsync(CommandSession session)
    {
        var prefix = session.Get(_prefix);
        var asset = session.Get(_asset);
        var sums = await session.Client
            .SumBalancesAsync(session.Ledger, new BalanceQuery { Prefix = prefix }, cancellationToken: session.Cancel)
            .ToListAsync(session.Cancel);
        return sums.Where(sum => asset is null || sum.Asset == asset).ToArray() switch
        {
            [var only] => only,
            [] => throw new CliException(ExitCode.Refused, $"No account{(asset is null ? "" : $" of {asset}")} begins with '{prefix}'."),
            var several => throw CliException.Usage(
                $"These accounts hold {string.Join(" and ", several.Select(sum => sum.Asset))}. Name one with --asset."),
        };
    }

    private sealed class Tracker(ProgressBar bar, List<LimitOutcome> examples) : IProgress<LimitOutcome>
    {
        public void Report(LimitOutcome value)
        {
            bar.Advance();
            if (value.IsChanged && examples.Count < MaxExamples)
            {
                examples.Add(value);
            }
        }
    }
}

/// <param name="Examples">The first accounts that were changed.</param>
internal sealed record LimitsReport(bool DryRun, long Accounts, long Changed, IReadOnlyList<LimitOutcome> Examples);
