using System.Security.Claims;
using Microsoft.AspNetCore.DataProtection;
using Synod.Client;
using Synod.Ledger;

namespace Crowded;

/// <summary>The code that all hosts share.</summary>
public static class Shop
{
    private static readonly LedgerName Books = LedgerName.Parse("shop");
    private static readonly AccountId Bank = AccountId.Parse("bank");
    private static readonly AccountId Till = AccountId.Parse("till");
    private static readonly Asset Euro = Asset.Parse("EUR/2");

    public static LedgerDeclaration Declaration =>
        new(Books) { Chart = [new("bank") { Asset = Euro, NormalSide = NormalSide.Debit }, new("till") { Asset = Euro }] };

    public static ClaimsIdentity Ada => new([new Claim(ClaimTypes.Name, "ada")], "Cookies");

    public static void AddCookieLogin(this IServiceCollection services)
    {
        services.AddDataProtection().UseEphemeralDataProtectionProvider();
        services.AddAuthorization().AddAuthentication().AddCookie();
    }

    /// <summary>Pays a cent, and returns the balance of the till.</summary>
    public static async Task<string> PayAsync(ISynodClient ledger, string id)
    {
        await ledger.SubmitAsync(Books, new(TransactionId.Parse(id), new Transfer(Bank, Till, Euro.ToAmount(0.01m))));
        return $"{(await ledger.ReadAccountAsync(Books, Till)).Balance}";
    }

    public static async Task ServeAsync(WebApplication app)
    {
        await app.StartAsync();
        var ledger = app.Services.GetRequiredService<ISynodClient>();
        await ledger.CreateLedgerAsync(Books);
        await ledger.OpenAccountAsync(Books, new(Bank, Euro) { NormalSide = NormalSide.Debit });
        await ledger.OpenAccountAsync(Books, new(Till, Euro));
        Console.WriteLine("Listening on " + app.Urls.Single());
        await app.WaitForShutdownAsync();
    }
}
