using Assistant.Fakes;
using Microsoft.EntityFrameworkCore;
using Synod.Client;
using Synod.Ledger;

namespace Assistant;

/// <summary>Sells packs of credits, and books what the payment provider reports.</summary>
public static class Packs
{
    public const decimal Price = 10.00m;

    public static async Task<IResult> BuyAsync(Guid id, Caller caller, FakeProvider provider, CancellationToken stop)
    {
        await provider.ChargeAsync(new Payment($"{caller.Business.Id}-{id}", caller.Business.Id, Price), stop);
        return Results.Accepted();
    }

    /// <summary>The provider repeats an event until it gets a 2xx, and each step is idempotent. So a crash loses nothing.</summary>
    public static async Task<IResult> ReceiveAsync(HttpRequest request, FakeProvider provider, ISynodClient ledgers, AppDb db)
    {
        if (await provider.VerifyAsync(request) is not { Payment: var payment, Repayment: var repayment })
        {
            return Results.Unauthorized();
        }

        // Each event books its payment first, so a refund may arrive before the event of the payment.
        var books = ledgers.ForLedger(Books.Of(payment.Business));
        var pack = TransactionId.Parse($"pack:{IdPart.Of(payment.Id)}");
        await books.SubmitAsync(new(pack, new Transfer(Books.Bank, Books.Credits, Books.Usd.ToAmount(payment.Price))));

        if (repayment is { IsChargeback: true })
        {
            // Otherwise the lower balance would charge the disputed card again.
            await db.Businesses.Where(one => one.Id == payment.Business)
                .ExecuteUpdateAsync(set => set.SetProperty(one => one.TopUpBelow, (decimal?)null));
        }

        if (repayment is not null)
        {
            await TakeBackAsync(books, pack, $"repayment:{IdPart.Of(repayment.Id)}", Books.Usd.ToAmount(repayment.Amount));
        }

        return Results.NoContent();
    }

    private static async Task TakeBackAsync(LedgerClient books, TransactionId pack, string id, Amount amount)
    {
        var taken = await ReverseAsync(books, pack, id, [amount])
            ?? await ReverseAsync(books, pack, $"{id}:rest", amounts: null)
            ?? Amount.Zero;
        if (taken < amount)
        {
            await books.SubmitAsync(new(TransactionId.Parse($"{id}:loss"), new Transfer(Books.Losses, Books.Bank, amount - taken)));
        }
    }

    // Returns the reversed amount, or null if too little of the pack is left. Without amounts, it reverses all that is left.
    private static async Task<Amount?> ReverseAsync(LedgerClient books, TransactionId pack, string id, Amount[]? amounts)
    {
        try
        {
            var reversal = await books.ReverseAsync(
                new(TransactionId.Parse(id), pack) { Amounts = amounts, PastOverdraft = true, PastFreeze = true });
            return reversal.Value.Transfers[0].Amount;
        }
        catch (SynodProblemException e) when (e.Problem.Code is ProblemCodes.AmountExceedsOriginal or ProblemCodes.AlreadyReversed)
        {
            return null;
        }
    }
}
