using System.Net;

namespace Synod.Gateway.Tests;

/// <summary>The addresses of these tests come from a resolver of their own, and nothing is connected to.</summary>
public class WebhookTargetsTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("0.0.0.0")]
    [InlineData("10.1.2.3")]
    [InlineData("172.31.0.1")]
    [InlineData("192.168.1.1")]
    [InlineData("100.64.0.1")]
    [InlineData("169.254.169.254")]
    [InlineData("168.63.129.16")]
    [InlineData("224.0.0.1")]
    [InlineData("255.255.255.255")]
    [InlineData("::1")]
    [InlineData("::")]
    [InlineData("fe80::1")]
    [InlineData("fd00::1")]
    [InlineData("ff02::1")]
    [InlineData("::ffff:10.1.2.3")]
    [InlineData("64:ff9b::a01:203")]
    [InlineData("2002:a01:203::1")]
    public async Task No_webhook_is_sent_to_an_address_that_only_this_machine_can_reach(string address)
    {
        Assert.Equal((null, true), await SendAsync(allowsPrivate: false, address));
        Assert.Equal((address, true), await SendAsync(allowsPrivate: true, address));
    }

    [Fact]
    public async Task Of_several_addresses_only_the_public_ones_are_connected_to()
    {
        Assert.Equal(("1.1.1.1 2606:4700::1111", true), await SendAsync(false, "10.0.0.1", "1.1.1.1", "::1", "2606:4700::1111"));
    }

    // Returns the addresses that would be connected to, and whether the request failed. Every request fails here.
    private static async Task<(string? Connected, bool HasFailed)> SendAsync(bool allowsPrivate, params string[] addresses)
    {
        string? connected = null;
        var targets = new WebhookTargets(
            allowsPrivate,
            (_, _) => Task.FromResult(addresses.Select(IPAddress.Parse).ToArray()),
            (found, _, _) =>
            {
                connected = string.Join(' ', found.AsEnumerable());
                throw new IOException("Nothing is connected to in this test.");
            });
        using var client = targets.CreateClient();
        using var request = new HttpRequestMessage(HttpMethod.Post, "https://shop.example/hook");
        var failure = await Record.ExceptionAsync(() => client.SendAsync(request, default));
        return (connected, failure is HttpRequestException);
    }
}
