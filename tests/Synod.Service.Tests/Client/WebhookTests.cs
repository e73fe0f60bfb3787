using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Primitives;

namespace Synod.Client.Tests;

public class WebhookTests
{
    private const string Body = """
        {"specversion":"1.0","id":"0.7","source":"/v1/ledgers/bank","type":"synod.posted","subject":"t-1",
         "time":"2026-01-31T12:00:00.000000Z","datacontenttype":"application/json","cursor":"c7",
         "data":{"transaction":{"id":"t-1","transfers":[],"reference":"Müller","metadata":{},"reverses":null}}}
        """;

    private static readonly string Old = Secret(1);
    private static readonly string New = Secret(2);
    private readonly ManualTimeProvider _time = new();

    [Fact]
    public void During_a_change_either_secret_verifies_either_signature()
    {
        foreach (var (signers, known) in new (string[], string[])[] { ([Old], [New, Old]), ([New], [New, Old]), ([New, Old], [Old]) })
        {
            var verified = SynodWebhook.Verify(Headers(Body, 0, signers), Body, known, _time);

            Assert.Equal(("0.7", "Müller", null), (verified.Event!.Id, verified.Event.Data.Transaction!.Reference, verified.Fault));
        }
    }

    [Fact]
    public void Headers_may_be_of_any_kind_and_case()
    {
        var headers = Headers(Body, 0, Old, New);
        var several = headers.ToDictionary(h => h.Key.ToUpperInvariant(), h => new StringValues(h.Value.Split(' ')));
        using var request = new HttpRequestMessage();
        Assert.All(headers, header => request.Headers.Add(header.Key, header.Value));

        Assert.True(SynodWebhook.Verify(several, Encoding.UTF8.GetBytes(Body), [New], _time).IsValid);
        Assert.True(SynodWebhook.Verify(request.Headers, Body, [New], _time).IsValid);
    }

    [Theory]
    [InlineData(-300, null)]
    [InlineData(300, null)]
    [InlineData(-301, WebhookFault.TooOld)]
    [InlineData(301, WebhookFault.TooNew)]
    [InlineData(long.MaxValue / 2, WebhookFault.TooNew)]
    public void A_request_counts_for_five_minutes(long seconds, WebhookFault? fault) =>
        Assert.Equal(fault, SynodWebhook.Verify(Headers(Body, seconds, Old), Body, [Old], _time).Fault);

    [Theory]
    [InlineData("webhook-id", "", WebhookFault.Malformed, "webhook-id is missing")]
    [InlineData("webhook-timestamp", "", WebhookFault.Malformed, "webhook-timestamp is missing")]
    [InlineData("webhook-signature", " ", WebhookFault.Malformed, "webhook-signature is missing")]
    [InlineData("webhook-timestamp", "-1", WebhookFault.Malformed, "not a number")]
    [InlineData("webhook-timestamp", "99999999999999999999", WebhookFault.Malformed, "not a number")]
    [InlineData("webhook-timestamp", "1769860801", WebhookFault.WrongSignature, "No signature matches")]
    [InlineData("webhook-id", "bank_0_8", WebhookFault.WrongSignature, "No signature matches")]
    [InlineData("webhook-signature", "v1, v1,!! v2,AAAA v1", WebhookFault.WrongSignature, "No signature matches")]
    public void A_changed_header_is_refused_in_words(string name, string value, WebhookFault fault, string words)
    {
        var headers = Headers(Body, 0, Old);
        headers[name] = value;

        var verified = SynodWebhook.Verify(headers, Body, [Old], _time);

        Assert.Equal((false, null, fault), (verified.IsValid, verified.Event, verified.Fault));
        Assert.Contains(words, verified.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Another_body_and_another_secret_are_refused()
    {
        Assert.Equal(WebhookFault.WrongSignature, SynodWebhook.Verify(Headers(Body, 0, Old), Body + "\n", [Old], _time).Fault);
        Assert.Equal(WebhookFault.WrongSignature, SynodWebhook.Verify(Headers(Body, 0, Old), Body, [New], _time).Fault);
    }

    [Theory]
    [InlineData("")]
    [InlineData("null")]
    [InlineData("{}")]
    public void A_signed_body_may_be_no_event(string body) =>
        Assert.Equal(WebhookFault.UnknownEvent, SynodWebhook.Verify(Headers(body, 0, Old), body, [Old], _time).Fault);

    [Theory]
    [InlineData]
    [InlineData("")]
    [InlineData("whsec_")]
    [InlineData("whsec_hidden!")]
    [InlineData("hiddenAA")]
    public void A_secret_that_is_none_is_a_mistake_of_the_program_and_is_not_quoted(params string[] secrets)
    {
        var refused = Assert.Throws<ArgumentException>(() => SynodWebhook.Verify(Headers(Body, 0, Old), Body, secrets, _time));

        Assert.DoesNotContain("hidden", refused.Message, StringComparison.Ordinal);
    }

    private static string Secret(byte of) => "whsec_" + Convert.ToBase64String(SHA256.HashData([of]));

    private Dictionary<string, string> Headers(string body, long secondsAhead, params string[] secrets)
    {
        var time = $"{_time.GetUtcNow().ToUnixTimeSeconds() + secondsAhead}";
        var signatures = secrets.Select(secret => "v1," + Convert.ToBase64String(
            HMACSHA256.HashData(Convert.FromBase64String(secret[6..]), Encoding.UTF8.GetBytes($"bank_0_7.{time}.{body}"))));
        return new() { ["webhook-id"] = "bank_0_7", ["webhook-timestamp"] = time, ["webhook-signature"] = string.Join(' ', signatures) };
    }
}
