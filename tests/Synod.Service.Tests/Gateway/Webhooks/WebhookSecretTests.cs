using System.Net;
using System.Security.Cryptography;
using System.Text;

namespace Synod.Gateway.Tests;

public class WebhookSecretTests
{
    [Fact]
    public async Task While_the_signing_key_is_changed_a_receiver_finds_a_signature_for_either_secret()
    {
        using var receiver = new Receiver();
        using var http = new HttpMessageInvoker(receiver);
        var secrets = new[] { new byte[] { 1 }, [2] };

        await new WebhookSender(http, TimeProvider.System)
            .SendAsync("https://shop.example", secrets, new WebhookMessage("id", "application/json", "{}"u8.ToArray()), default);

        var signed = Encoding.ASCII.GetBytes($"id.{receiver.Headers["webhook-timestamp"]}.{{}}");
        Assert.Equal(
            secrets.Select(secret => "v1," + Convert.ToBase64String(HMACSHA256.HashData(secret, signed))),
            receiver.Headers["webhook-signature"].Split(' '));
    }

    private sealed class Receiver : HttpMessageHandler
    {
        public Dictionary<string, string> Headers { get; } = [];

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            foreach (var (name, values) in request.Headers)
            {
                Headers.Add(name, string.Join(' ', values));
            }

            return Task.FromResult(new HttpResponseMessage(HttpStatusCode.NoContent));
        }
    }
}
