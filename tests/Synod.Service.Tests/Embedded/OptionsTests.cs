using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Synod.Client;
using Synod.Gateway;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Embedded.Tests;

/// <summary>What the ledger takes from the application: its configuration and its clock.</summary>
public sealed class OptionsTests : IDisposable
{
    private static readonly LedgerName Shop = LedgerName.Parse("shop");
    private readonly string _root = Directory.CreateTempSubdirectory("synod-").FullName;

    private string Data => Path.Combine(_root, "data");

    [Fact]
    public async Task The_section_Synod_has_the_options()
    {
        using var ecdsa = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var key = VerifierKey.For("example.com/shop/0", ecdsa.ExportSubjectPublicKeyInfo());
        using var host = Build($$"""
            "Acceptors": 3, "Origin": "example.com", "Gateway": {"MaxItems": 7},
            "Client": {"Retry": {"TotalTime": "00:00:05"}, "TrustedKeys": ["{{key}}"]}
            """);
        await host.StartAsync();

        var client = host.Services.GetRequiredService<ISynodClient>();
        await client.CreateLedgerAsync(Shop);
        Assert.Equal("example.com/shop/0", Assert.Single(await client.ReadKeysAsync(Shop)).Name);
        Assert.Equal(3, Directory.GetFiles(Data, "acceptor-*.db").Length);
        Assert.Equal(new GatewayOptions { MaxItems = 7, IsGuest = true }, host.Services.GetRequiredService<GatewayOptions>());
        var options = host.Services.GetRequiredService<IOptions<SynodLedgerOptions>>().Value.Client;
        Assert.Equal((TimeSpan.FromSeconds(5), key), (options.Retry.TotalTime, Assert.Single(options.TrustedKeys)));
        await host.StopAsync();
    }

    [Theory]
    [InlineData("\"Acceptors\": 2", "Synod:Acceptors is wrong. A store must have 1, 3, 5 or 7 acceptors, not 2.")]
    [InlineData("\"Acceptors\": \"three\"", "'three' at 'Synod:Acceptors'")]
    [InlineData("\"Origin\": \"my shop\"", "Synod:Origin is wrong. 'my shop' cannot be an origin")]
    [InlineData("\"Gateway\": {\"MaxItems\": 0}", "Synod:Gateway:MaxItems must be at least 1, not 0.")]
    [InlineData("\"Gateway\": {\"BodyTimeout\": \"2 minutes\"}", "Synod:Gateway:BodyTimeout")]
    [InlineData("\"Gateway\": {\"MaxItem\": 5}", "'MaxItem'")]
    [InlineData("\"Client\": {\"Retry\": {\"MaxAttempts\": 0}}", "Synod:Client:Retry:MaxAttempts must be at least 1, not 0.")]
    [InlineData("\"Client\": {\"MaxCallsInFlight\": 0}", "Synod:Client:MaxCallsInFlight must be at least 1, not 0")]
    [InlineData("\"WarnAt\": {\"DiskFreePercent\": 101}", "Synod:WarnAt:DiskFreePercent must be from 0 to 100, not 101.")]
    [InlineData("\"SleepAfter\": \"00:00:00\"", "Synod:SleepAfter must be above 0")]
    [InlineData("\"StateLimitMib\": -1", "Synod:StateLimitMib must be at least 0")]
    [InlineData("\"MaxFormat\": 11", "Synod:MaxFormat must be at least 12")]
    [InlineData("\"Client\": {\"TrustedKeys\": [\"none\"]}", "Synod:Client:TrustedKeys:0")]
    [InlineData("\"Date\": \"/var/ledger\"", "'Date'")]
    public async Task A_wrong_value_ends_the_start_by_its_name_before_a_file_is_made(string values, string expected)
    {
        using var host = Build(values);

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public void A_directory_in_code_takes_the_other_options_from_the_section()
    {
        var same = Path.GetRelativePath(".", Data) + "/";
        using var host = Build("\"Acceptors\": 3", services => services.AddSynodLedger(same));

        var options = host.Services.GetRequiredService<IOptions<SynodLedgerOptions>>().Value;

        Assert.Equal((same, 3), (options.Data, options.Acceptors));
    }

    [Theory]
    [InlineData("data", "\"MustExists\": true", "'MustExists'")]
    [InlineData("other", "", "Synod:Data is")]
    public async Task A_directory_in_code_hides_no_setting(string directory, string values, string expected)
    {
        using var host = Build(values, services => services.AddSynodLedger(Path.Combine(_root, directory)));

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Contains(expected, refused.Message, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(_root));
    }

    [Fact]
    public void A_step_of_the_application_changes_a_copy_of_the_options_in_code()
    {
        var given = new SynodLedgerOptions { Data = Data, Acceptors = 5 };
        var own = new ConfigurationBuilder().AddCommandLine(["--Gateway:MaxItems=7"]).Build();
        using var host = Build("\"Acceptors\": 3", services => services.AddSynodLedger(given).Configure<SynodLedgerOptions>(own));

        var options = host.Services.GetRequiredService<IOptions<SynodLedgerOptions>>().Value;

        Assert.Equal((5, 7, 8_192), (options.Acceptors, options.Gateway.MaxItems, given.Gateway.MaxItems));
    }

    [Fact]
    public async Task A_reservation_expires_by_the_clock_of_the_services()
    {
        var time = new FakeTimeProvider();
        await using var services = new ServiceCollection().AddSynodLedger(Data).AddSingleton<TimeProvider>(time).BuildServiceProvider();
        var client = services.GetRequiredService<ISynodClient>();
        var (bank, till, order) = (AccountId.Parse("bank"), AccountId.Parse("till"), TransactionId.Parse("order"));
        await client.CreateLedgerAsync(Shop);
        await client.OpenAccountsAsync(
            Shop, [.. new[] { bank, till }.Select(id => new OpenAccount(id, Asset.Parse("EUR/2")) { Overdraft = Overdraft.Unlimited })]);
        var held = await client.SubmitAsync(
            Shop, new SubmitTransaction(order, new Transfer(bank, till, new Amount(5))) { Pending = new PendingTerms(86_400) });
        Assert.Equal(time.Start, held.Value.Timestamp.ToDateTimeOffset(), TimeSpan.FromSeconds(1));

        time.Advance(TimeSpan.FromHours(23));
        Assert.Equal(TransactionStatus.Pending, (await client.ReadTransactionAsync(Shop, order)).Status);
        time.Advance(TimeSpan.FromHours(2));
        Assert.Equal(TransactionStatus.Expired, (await client.ReadTransactionAsync(Shop, order)).Status);
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    private IHost Build(string values, Action<IServiceCollection>? add = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes("{\"Synod\": {" + values + "}}")));
        builder.Configuration.AddCommandLine(["--Synod:Data", Data]);
        (add ?? (services => services.AddSynodLedger()))(builder.Services);
        return builder.Build();
    }
}
