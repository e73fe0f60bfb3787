using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Synod.Client;

namespace Synod.Gateway.Tests;

/// <summary>Which addresses and sockets are the service's own.</summary>
public sealed class OwnMachineTests
{
    private static readonly IPAddress Local = IPAddress.Parse("198.51.100.1");

    [Fact]
    public void Every_address_of_this_machine_is_its_own()
    {
        var addresses = NetworkInterface.GetAllNetworkInterfaces()
            .SelectMany(network => network.GetIPProperties().UnicastAddresses).Select(own => own.Address).Append(Local);

        Assert.All(addresses, own => Assert.True(OwnMachine.IsSourceOf(own.MapToIPv6(), Local.MapToIPv6(), isContainer: false)));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("127.0.0.1", true)]
    [InlineData("::ffff:127.0.0.1", true)]
    [InlineData("198.51.100.1", false)]
    public void In_a_container_only_loopback_is_its_own(string? remote, bool isOwn) =>
        Assert.Equal(isOwn, OwnMachine.IsSourceOf(remote is null ? null : IPAddress.Parse(remote), Local, isContainer: true));

    [TheoryIf(Has.Linux | Has.Root)]
    [InlineData("127.0.0.1")]
    [InlineData("::ffff:127.0.0.1")]
    [InlineData("::1")]
    public async Task The_owner_of_a_connection_is_looked_up_once(string address)
    {
        using var listener = Listen(IPAddress.Parse(address));
        using var client = await ConnectAsync(listener);
        using var accepted = await listener.AcceptAsync();
        Assert.True(OwnMachine.IsOwnUserAt(accepted));

        OtherUser.Give(client);

        Assert.False(OwnMachine.IsOwnUserAt((IPEndPoint)accepted.RemoteEndPoint!, (IPEndPoint)accepted.LocalEndPoint!));
        Assert.True(OwnMachine.IsOwnUserAt(accepted));
    }

    [FactIf(Has.Linux)]
    public async Task A_socket_that_was_closed_before_the_look_up_is_not_taken_for_roots()
    {
        using var listener = Listen(IPAddress.Loopback);
        using var client = await ConnectAsync(listener);
        using var accepted = await listener.AcceptAsync();
        var (remote, local) = ((IPEndPoint)accepted.RemoteEndPoint!, (IPEndPoint)accepted.LocalEndPoint!);
        Assert.True(OwnMachine.IsOwnUserAt(remote, local));

        client.Close();

        Assert.Equal(0, await accepted.ReceiveAsync(new byte[1]));
        Assert.False(OwnMachine.IsOwnUserAt(remote, local));
    }

    private static Socket Listen(IPAddress address)
    {
        var listener = address.IsIPv4MappedToIPv6
            ? new Socket(SocketType.Stream, ProtocolType.Tcp)
            : new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(address, 0));
        listener.Listen();
        return listener;
    }

    private static async Task<Socket> ConnectAsync(Socket listener)
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(listener.LocalEndPoint!);
        return client;
    }
}
