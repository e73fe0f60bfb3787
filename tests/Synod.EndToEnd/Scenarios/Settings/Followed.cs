using System.Text.RegularExpressions;
using Synod.Server;

namespace Synod.Scenarios;

/// <summary>A server and its follower. The follower gets every request first: it answers the reads, and has to refuse the rest.</summary>
public sealed partial class Followed : Setting
{
    private string _follower = "";

    internal override int Shards => 2;

    public override async Task InitializeAsync()
    {
        Url = await ServeAsync(new ServerOptions(Scratch.Data, AnyPort));
        await TypeAsync("signing-key", "history", "--ledger", "synod", "-o", Scratch["service.keys"], "--server", Url);
        _follower = await ServeAsync(
            new ServerOptions(Scratch["copy"], AnyPort) { Follows = [new FollowedService(new Uri(Url))], Trust = Scratch["service.keys"] });
    }

    internal override async Task<Answer> SendAsync(Request request)
    {
        await CatchUpAsync("/v1/ledgers/synod");
        if (LedgerOf().Match(request.Path) is { Success: true } ledger)
        {
            await CatchUpAsync(ledger.Value);
        }

        var copy = await SendAsync(_follower, request, key: null);
        if (copy.Problem == "503 follower")
        {
            Assert.True(!request.IsRead || NeedsTheService().IsMatch(request.Path), $"{copy}");
            return await base.SendAsync(request);
        }

        // A read replica has a format of its own.
        var writesNoEntry = request.Path == "/v1/format/raise" || request.Path.EndsWith("/preview", StringComparison.Ordinal);
        Assert.True(request.IsRead || copy.Status >= 400 || writesNoEntry, $"{copy}");
        return copy;
    }

    [GeneratedRegex("^/v1/ledgers/[a-z0-9-]+")]
    private static partial Regex LedgerOf();

    // Reads that write an entry, that need the signing key or the votes, or that must know that no newer block exists.
    [GeneratedRegex(@"/proof$|/votes\b|/key/logs|witnessed=true|/statement\b|consistency=strong|[?&]at=\d{4}-")]
    private static partial Regex NeedsTheService();

    private async Task CatchUpAsync(string ledger)
    {
        var request = new Request("GET", ledger);
        if (await base.SendAsync(request) is not { Status: 200 } source)
        {
            return;
        }

        await Eventually.ReadAsync(
            () => SendAsync(_follower, request, key: null),
            copy => copy.Status == 200 && Heights(copy).Zip(Heights(source)).All(shard => shard.First >= shard.Second));

        static IEnumerable<int> Heights(Answer ledger) => ledger.At("heads.*.height").Select(int.Parse);
    }
}
