using System.CommandLine;
using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod transaction settle</c> and <c>correct</c>.</summary>
internal static class BillingCommands
{
    public static Command BuildSettle(CommonOptions options)
    {
        var id = TransactionCommands.IdArgument();
        var price = AmountsOption.Create("--price", "The whole price, with earlier captures, such as 2.40. 0 voids.", 1);
        var amounts = AmountsOption.Create(
            "--amounts", "Instead of --price: the whole amount of each transfer, with earlier captures.", Transfer.MaxPerTransaction);
        var workIsDone = new Option<bool>("--work-is-done")
        {
            Description = "Charge more than is reserved regardless of funds, debit limits and freezes.",
        };
        var effective = TypedDate.EffectiveOption();
        var reference = TransactionCommands.ReferenceOption();
        var metadata = MetadataOption.Create();
        var command = new Command("settle", "End a pending transaction at its real price, which may be higher, and also after its timeout.")
        {
            id, options.Ledger, price, amounts, workIsDone, effective, reference, metadata, options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            if (session.Has(price) == session.Has(amounts))
            {
                throw CliException.Usage("Give either --price or --amounts.");
            }

            var assets = new AccountAssets(session);
            var reservation = session.Get(id);
            Amount? whole = session.Get(price) is [var typed]
                ? await assets.AmountOfAsync(typed, async () => (await TransactionCommands.TransfersOfAsync(session, reservation))[0].Debit)
                : null;
            var settlement = new SettlePending(reservation, whole)
            {
                Amounts = await TransactionCommands.PartAsync(session, assets, reservation, amounts),
                WorkIsDone = session.Get(workIsDone),
                Reference = session.Get(reference),
                Metadata = session.MetadataOf(metadata),
                EffectiveAt = await TypedDate.InAsync(session, session.Get(effective)),
            };
            var written = await session.Client.SettleAsync(session.Ledger, settlement, session.Cancel);
            await TransactionCommands.ShowAsync(session, assets, written.Value, written.IsNew);
        });
    }

    public static Command BuildCorrect(CommonOptions options)
    {
        var id = TransactionCommands.IdArgument();
        var amounts = AmountsOption.Create(
            "--amounts", "What the whole order should have charged: one amount per transfer of ID, such as 25.00.",
            Transfer.MaxPerTransaction);
        amounts.Aliases.Add("--amount");
        var effective = TypedDate.EffectiveOption();
        var metadata = MetadataOption.Create();
        var pastOverdraft = TransactionCommands.PastOverdraftOption();
        var pastFreeze = TransactionCommands.PastFreezeOption();
        var pastLimits = TransactionCommands.PastLimitsOption();
        var preview = BatchCommand.PreviewOption();
        var command = new Command("correct", "Change what an order has charged, by moving only the difference.")
        {
            id, options.Ledger, amounts, pastOverdraft, pastFreeze, pastLimits, effective, metadata, preview, options.MinorUnits,
        };
        return options.Online(command).Does(options, async session =>
        {
            var correction = new CorrectTransaction(session.Get(id), await ReadTransfersAsync(session, session.Get(id), amounts))
            {
                Metadata = session.MetadataOf(metadata),
                EffectiveAt = await TypedDate.InAsync(session, session.Get(effective)),
                PastOverdraft = session.Get(pastOverdraft),
                PastFreeze = session.Get(pastFreeze),
                PastLimits = session.Get(pastLimits),
            };
            var results = await session.Client.CorrectAsync(session.Ledger, correction, session.Get(preview), session.Cancel);
            if (results is [])
            {
                session.Output.Note("The order has these amounts already. Nothing was changed.");
            }

            return await BatchCommand.ShowAsync(session, results);
        });
    }

    private static async Task<Transfer[]> ReadTransfersAsync(CommandSession session, TransactionId id, Option<TypedAmount[]> option)
    {
        // A correction's own transfers are only a difference, and may run in the opposite direction.
        var order = StepIds.CorrectedBy(id) ?? id;
        var amounts = await TransactionCommands.PartAsync(session, new AccountAssets(session), order, option)
            ?? throw CliException.Usage("Give the correct amounts with --amounts.");
        var transfers = await TransactionCommands.TransfersOfAsync(session, order);
        if (amounts.Count != transfers.Count)
        {
            throw CliException.Usage($"Give one amount for each transfer of '{order}': {transfers.Count}, not {amounts.Count}.");
        }

        await RequireSameAccountsAsync(session, order, transfers);
        return amounts.All(amount => amount.IsZero)
            ? throw CliException.Usage("All amounts are zero. To give everything back, use synod transaction reverse.")
            : [.. transfers.Zip(amounts, (transfer, amount) => transfer with { Amount = amount }).Where(one => !one.Amount.IsZero)];
    }

    // The request states the whole order. So an account that a later step has brought in would get back all that it has paid.
    private static async Task RequireSameAccountsAsync(CommandSession session, TransactionId id, IReadOnlyList<Transfer> transfers)
    {
        foreach (var step in await ReadLaterStepsAsync(session, id))
        {
            if (AccountsOf(step.Transfers).Except(AccountsOf(transfers)).ToArray() is [var other, ..])
            {
                throw new CliException(
                    ExitCode.Refused,
                    $"'{step.Id}' has added the account '{other}' to the order, and amounts for the transfers of '{id}' would undo that. "
                    + "Correct the order's newest replacement, or send all its transfers to the API's POST .../correct.");
            }
        }

        static IEnumerable<AccountId> AccountsOf(IReadOnlyList<Transfer> some) => some.SelectMany(one => new[] { one.Debit, one.Credit });
    }

    /// <summary>Reads the replacements of a transaction, and the corrections that have its id in theirs.</summary>
    private static async Task<List<TransactionDetails>> ReadLaterStepsAsync(CommandSession session, TransactionId id)
    {
        List<TransactionDetails> steps = [];
        var step = await FindAsync(session, id);
        while (step?.Resolution?.ReplacedBy is { } successor && await FindAsync(session, successor) is { } next)
        {
            steps.Add(next);
            step = next;
        }

        var maxCorrections = id.Value.Length <= StepIds.MaxLength ? CorrectTransaction.MaxPerOrder : 0;
        for (var number = 1; number <= maxCorrections; number++)
        {
            if (await FindAsync(session, StepIds.ForCorrection(id, number)) is not { } correction)
            {
                break;
            }

            steps.Add(correction);
        }

        return steps;
    }

    private static async Task<TransactionDetails?> FindAsync(CommandSession session, TransactionId id)
    {
        try
        {
            return await session.Client.ReadTransactionAsync(session.Ledger, id, local: false, session.Cancel);
        }
        catch (SynodProblemException refusal) when (refusal.Status is 403 or 404)
        {
            return null;
        }
    }
}
