using System.Globalization;
using System.Security.Claims;
using Synod.Client;

namespace Assistant;

/// <summary>The signed-in user, with the row and the ledger of that user's business.</summary>
public sealed record Caller(string User, Business Business, LedgerClient Ledger)
{
    public const string BusinessClaim = "business";

    public static int BusinessOf(ClaimsPrincipal user) => int.Parse(user.FindFirstValue(BusinessClaim)!, CultureInfo.InvariantCulture);

    /// <summary>ASP.NET Core calls this for each parameter of this type.</summary>
    public static async ValueTask<Caller?> BindAsync(HttpContext http)
    {
        var business = await http.RequestServices.GetRequiredService<AppDb>().Businesses.FindAsync(BusinessOf(http.User))
            ?? throw new BadHttpRequestException("Your business has not signed up. Call PUT /business.", StatusCodes.Status403Forbidden);
        var ledger = http.RequestServices.GetRequiredService<ISynodClient>().ForLedger(Books.Of(business.Id));
        return new Caller(http.User.FindFirstValue(ClaimTypes.NameIdentifier)!, business, ledger);
    }
}
