using System.CommandLine;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging.Abstractions;

namespace Synod.Silo.Tests;

/// <summary>By default, no API key reaches the port for client apps unencrypted from another machine.</summary>
public sealed class LocalGatewayTests
{
    [Theory]
    [InlineData("", true, 30000)]
    [InlineData("--advertise 192.0.2.1 --urls http://localhost:5080;http://[::1]:5080", true, 30000)]
    [InlineData("--urls http://unix:/run/synod.sock", true, 30000)]
    [InlineData("--certificate tls.pem", false, 30000)]
    [InlineData("--gateway-port 30000", false, 30000)]
    [InlineData("--gateway-port 30001", false, 30001)]
    [InlineData("--urls http://127.0.0.1:5080;http://0.0.0.0:8080", false, 30000)]
    [InlineData("--urls http://*:8080", false, 30000)]
    [InlineData("--open", false, 30000)]
    public void The_gateway_is_local_unless_it_is_encrypted_or_the_operator_has_chosen_otherwise(string line, bool isLocal, int port)
    {
        var settings = new SiloSettings();
        var command = new RootCommand();
        foreach (var option in settings.All)
        {
            command.Options.Add(option);
        }

        var options = settings.Read(command.Parse($"--store UseDevelopmentStorage=true --key signing.key {line}"));

        Assert.Equal(isLocal, LocalGateway.AppliesTo(options));
        Assert.Equal(port, options.GatewayPort);
    }

    [Theory]
    [InlineData("127.0.0.1", true)]
    [InlineData("203.0.113.7", false)]
    public async Task Only_a_connection_from_this_machine_reaches_Orleans(string peer, bool isExpected)
    {
        await using var connection = new DefaultConnectionContext();
        connection.LocalEndPoint = new IPEndPoint(IPAddress.Parse("203.0.113.1"), 30000);
        connection.RemoteEndPoint = new IPEndPoint(IPAddress.Parse(peer), 50000);
        var isAdmitted = false;

        await LocalGateway.AdmitAsync(connection, Admit, NullLogger.Instance);

        Assert.Equal(isExpected, isAdmitted);

        Task Admit(ConnectionContext admitted)
        {
            isAdmitted = admitted == connection;
            return Task.CompletedTask;
        }
    }
}
