using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Engine.Ledgers;
using Synod.Grains;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Orleans.Tests;

/// <summary>Every method of <see cref="ISynodClient"/> over HTTP, embedded and over grains.</summary>
[Trait("Tier", "Thorough")]
public sealed class ThreeWaysTests : ThreeWays
{
    // Grains never differ from HTTP. The embedded client does in these, and in the words of problems.
    private static readonly string[] EmbeddedDifferences =
    [
        "ChangeAccountAsync: 422 account-not-found", "SubmitBulkAsync: ok",
        .. ("ReadStatus SubmitBatchJson ReadCaller ReadProvider CreateKey RevokeKey ReadAuthor EraseAuthorName "
            + "FindKeys ReadKeyLog UpgradeKeys ImportKeys "
            + "JoinConsortium JoinChangedConsortium ChangeMembers CancelMemberChange ReadMembers")
            .Split(' ').Select(name => $"{name}Async: unsupported"),
    ];

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Every_method_gives_the_same_results_and_errors()
    {
        var (differences, succeeded) = (new HashSet<string>(), new HashSet<string>());
        foreach (var (number, first) in new[] { OverHttp(), InProcess, OverGrains() }.Index())
        {
            var valid = await EveryCall.OpenAsync(first, $"shop-{number}");
            await CompareAsync(first, valid);
            await CompareAsync(first, number switch
            {
                0 => valid with { Suffix = "-missing" },
                1 => valid with { Size = 0 },
                _ => valid with { Ledger = LedgerName.Parse("missing") },
            });
            await PurgeAsync(first, valid.Ledger);
            succeeded.Add(nameof(ISynodClient.PurgeLedgerAsync));
        }

        Assert.True(differences.SetEquals(EmbeddedDifferences), string.Join('\n', differences));
        Assert.All(
            EveryCall.Methods.Select(method => method.Name).Except(succeeded),
            name => Assert.Matches("Consortium|Member|(Create|Revoke|Upgrade|Import)Key|EraseAuthor|ForgetFailedEvent", name));

        async Task CompareAsync(ISynodClient first, EveryCall calls)
        {
            foreach (var method in EveryCall.Methods.Where(one => calls.Ledger.Value != "missing" || one.Name != "CreateLedgerAsync"))
            {
                // One way makes the write, and all three repeat it.
                var fresh = await calls.RunAsync(first, method, InProcess);
                var http = await calls.RunAsync(OverHttp(), method, InProcess);
                Assert.Equal($"{method.Name} {http}", $"{method.Name} {await calls.RunAsync(OverGrains(), method, InProcess)}");
                var embedded = await calls.RunAsync(InProcess, method, InProcess);
                Assert.Contains(fresh.Outcome, new[] { http.Outcome, embedded.Outcome });
                if (embedded.Outcome != http.Outcome || (http.Outcome == "ok" && calls.Size > 0 && embedded != http))
                {
                    differences.Add($"{method.Name}: {embedded.Outcome}");
                }

                if (http.Outcome == "ok")
                {
                    succeeded.Add(method.Name);
                }
            }
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Sums_have_the_same_limit_in_every_way()
    {
        var shop = (await EveryCall.OpenAsync(InProcess, "shop")).Ledger;
        foreach (var some in Enumerable.Range(0, SumAccounts.MaxSums).Chunk(5_000))
        {
            await OverGrains().OpenAccountsAsync(
                shop, [.. some.Select(n => new OpenAccount(AccountId.Parse($"a{n}"), Asset.Parse("EUR/2")))]);
        }

        foreach (var client in new[] { OverHttp(), InProcess, OverGrains() })
        {
            Assert.Equal(SumAccounts.MaxSums, await client.SumBalancesAsync(shop, new() { Prefix = "a", Group = 1 }).CountAsync());
            var refused = await Assert.ThrowsAsync<SynodProblemException>(
                async () => await client.SumBalancesAsync(shop, new() { Group = 1 }).CountAsync());
            Assert.Equal((400, "query.group"), (refused.Status, Assert.Single(refused.Errors).Path));
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_key_has_the_same_rights_in_every_method()
    {
        var calls = await EveryCall.OpenAsync(InProcess, "shop");
        var revoked = await KeyAsync("revoked", "administer");
        await Access.RevokeAsync("revoked", default);
        (string? Key, string Pays)[] callers =
        [
            (null, "401 unauthorized"), (revoked, "401 unauthorized"), (await KeyAsync("other", "other/administer"), "403 forbidden"),
            (await KeyAsync("some", "read:wallets:*"), "403 forbidden"), (await KeyAsync("reader", "shop/read"), "403 forbidden"),
            (await KeyAsync("payer", "debit:world", "credit:wallets:*"), "ok"), (await KeyAsync("writer", "shop/write"), "ok"),
            (await KeyAsync("owner", "administer"), "ok"),
        ];

        foreach (var (key, pays) in callers)
        {
            foreach (var method in EveryCall.Methods)
            {
                var fresh = await calls.RunAsync(OverGrains(key), method, InProcess);
                Assert.True(method.Name != "SubmitAsync" || fresh.Outcome == pays, $"{fresh}");
                Assert.Equal(
                    $"{method.Name} {await calls.RunAsync(OverHttp(key), method, InProcess)}",
                    $"{method.Name} {await calls.RunAsync(OverGrains(key), method, InProcess)}");
            }
        }

        var paid = TransactionId.Parse("SubmitAsync");
        Assert.Equal("payer", (await Silo.Services.GetRequiredService<ISynodClient>().ReadAuthorAsync(calls.Ledger, paid)).Name);
        Assert.Equal("payer", (await Silo.Grains.GetGrain<ILedgerGrain>("shop").FindAuthorAsync(paid, default))!.Name);
    }

    [Fact]
    public async Task Only_the_keyless_client_of_the_silo_itself_is_trusted()
    {
        await Bank.OpenAsync(Silo.Grains);
        var (reader, writer) = (await KeyAsync("reader", "read"), await KeyAsync("writer", "write"));
        await using var bare = await TheirSilo.StartAsync(Silo, silo => silo.AddSynodClient(new() { ApiKey = reader }));
        var (limited, remote) = (
            PrivateGateway.CreateClient(Silo.Services, new() { ApiKey = reader }), bare.Services.GetRequiredService<ISynodClient>());
        await Eventually.TrueAsync(async () =>
            await Record.ExceptionAsync(() => remote.FindLedgersAsync().ToListAsync().AsTask()) is not NotSupportedException);

        foreach (var client in new[] { limited, remote })
        {
            Assert.Equal(403, (await Assert.ThrowsAsync<SynodProblemException>(() => client.SubmitAsync(Bank.Name, Bank.Pay("t")))).Status);
        }

        // The grain wants a key even from a silo, and answers the request for a stream with a page.
        var (grain, call) = (
            Silo.Grains.GetGrain<IApiGrain>(0), new ApiCall("GET", "/v1/ledgers/bank/events", null, "text/event-stream", null, []));
        Assert.Equal(401, (await grain.SendAsync(call, default)).Status);
        var page = await grain.SendAsync(call with { Authorization = "Bearer " + reader }, default);
        Assert.StartsWith("{\"events\":", Encoding.UTF8.GetString(page.Body), StringComparison.Ordinal);
        Assert.DoesNotContain(reader, $"{call with { Authorization = "Bearer " + reader }}", StringComparison.Ordinal);

        var ledger = Bank.Of(App.Services.GetRequiredService<IGrainFactory>());
        RequestContext.Set(SynodKey.ContextName, reader);
        await ledger.ReadChartAsync(default);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.ProveClosedBalanceAsync(Bank.Till, default, default));
        RequestContext.Set(SynodKey.ContextName, writer);
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.SetChartAsync([], null, default));
        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => ledger.SubmitAsync(Bank.Pay("t") with { PastOverdraft = true }));

        // Nor can a writer submit the steps of a deletion.
        var directory = App.Services.GetRequiredService<IGrainFactory>().GetGrain<ILedgerGrain>(LedgerName.Directory.Value);
        Command[] seals = [new ChangeLedgerState(Bank.Name, LedgerState.Sealed, 1), new ChangeShardState(LedgerState.Sealed, 1)];
        foreach (var seal in seals)
        {
            await Assert.ThrowsAsync<LedgerNotFoundException>(() => directory.SubmitAsync([seal], default));
            await Assert.ThrowsAsync<ArgumentException>(() => ledger.SubmitAsync([seal], default));
            await Assert.ThrowsAsync<ArgumentException>(() => ledger.SubmitBatchAsync([seal], atomic: true, preview: false, default));
        }
    }

    // The state moves on in the background. The final checkpoint stays.
    private async Task PurgeAsync(ISynodClient first, LedgerName ledger)
    {
        await first.DeleteLedgerAsync(ledger);
        var end = Assert.Single((await first.PurgeLedgerAsync(ledger)).Checkpoints);
        foreach (var client in new[] { OverHttp(), InProcess, OverGrains() })
        {
            Assert.Equal(end.Hash, Assert.Single((await client.PurgeLedgerAsync(ledger)).Checkpoints).Hash);
        }

        // The last step runs in the background, and would change the list of ledgers between two calls that are compared.
        await Eventually.TrueAsync(async () =>
            await first.FindLedgersAsync(new() { IncludesDeleted = true })
                .AnyAsync(one => one.Name == ledger && one.State == LedgerState.Purged));
    }

    private async Task<string> KeyAsync(string name, params string[] may) => (await Access.CreateAsync(
        name, [.. may.Select(one => Permission.TryParse(one, out var parsed, out var why) ? parsed : throw new FormatException(why))],
        default))!.Value.Secret;
}
