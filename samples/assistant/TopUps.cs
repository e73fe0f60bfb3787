using Assistant.Fakes;
using Synod.Ledger;

namespace Assistant;

/// <summary>The balance below which a business buys a pack; null for never.</summary>
public sealed record TopUp(decimal? Below);

public sealed class TopUps(FakeProvider provider, ILogger<TopUps> log)
{
    public static async Task<IResult> SetAsync(TopUp topUp, Caller caller, AppDb db, CancellationToken stop)
    {
        if (topUp.Below is < 0 or > 100)
        {
            return Results.Problem("Give a threshold between 0 and 100 USD, or null for no top-up.", statusCode: 400);
        }

        caller.Business.TopUpBelow = topUp.Below;
        await db.SaveChangesAsync(stop);
        return Results.NoContent();
    }

    public async Task BuyIfLowAsync(Caller caller, CancellationToken stop)
    {
        if (caller.Business.TopUpBelow is not { } threshold)
        {
            return;
        }

        // The bank is read first. If a pack arrives between the two reads, the id is then that of the charge which has bought it.
        var bank = await caller.Ledger.FindAccountAsync(Books.Bank, cancellationToken: stop);
        var credits = await caller.Ledger.FindAccountAsync(Books.Credits, cancellationToken: stop);
        if (Books.Usd.ToDecimal(credits?.Balance ?? 0) >= threshold)
        {
            return;
        }

        try
        {
            var id = $"{caller.Business.Id}-top-up-after-{bank?.DebitsPosted ?? Amount.Zero}";
            await provider.ChargeAsync(new Payment(id, caller.Business.Id, Packs.Price), stop);
        }
        catch (HttpRequestException e)
        {
            log.LogWarning(e, "The top-up of business {Business} has failed. Its next chat tries again.", caller.Business.Id);
        }
    }
}
