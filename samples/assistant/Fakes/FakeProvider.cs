using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Assistant.Fakes;

/// <summary>A charge of a business's card. Its id is also the provider's idempotency key.</summary>
public sealed record Payment(string Id, int Business, decimal Price);

/// <summary>A refund or a chargeback: money that has left your bank account.</summary>
public sealed record Repayment(string Id, decimal Amount, bool IsChargeback = false);

public sealed record ProviderEvent(Payment Payment, Repayment? Repayment = null);

/// <summary>A payment provider with its SDK. Each charge succeeds, and is reported to this application's webhook.</summary>
public sealed class FakeProvider(IServer server, IHttpClientFactory clients)
{
    private const string SignatureHeader = "Provider-Signature";

    private readonly byte[] _secret = RandomNumberGenerator.GetBytes(32);

    public Task ChargeAsync(Payment payment, CancellationToken stop) => SendAsync(new ProviderEvent(payment), stop);

    public async Task SendAsync(ProviderEvent happened, CancellationToken stop)
    {
        var address = server.Features.Get<IServerAddressesFeature>()!.Addresses.First();
        var body = JsonSerializer.Serialize(happened);
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        content.Headers.Add(SignatureHeader, Sign(body));
        using var http = clients.CreateClient();
        using var response = await http.PostAsync($"{address}/webhook", content, stop);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Returns the event of a request, or null unless this provider has signed it.</summary>
    public async Task<ProviderEvent?> VerifyAsync(HttpRequest request)
    {
        using var reader = new StreamReader(request.Body);
        var body = await reader.ReadToEndAsync();
        var signature = Encoding.UTF8.GetBytes(request.Headers[SignatureHeader].ToString());
        return CryptographicOperations.FixedTimeEquals(signature, Encoding.UTF8.GetBytes(Sign(body)))
            ? JsonSerializer.Deserialize<ProviderEvent>(body)
            : null;
    }

    private string Sign(string body) => Convert.ToHexString(HMACSHA256.HashData(_secret, Encoding.UTF8.GetBytes(body)));
}
