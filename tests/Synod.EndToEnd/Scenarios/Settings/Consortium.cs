using System.Text.Json.Nodes;
using Synod.Server;

namespace Synod.Scenarios;

/// <summary>Four members. Scenarios work at the server of <c>my</c>, which issues their assets.</summary>
public sealed class Consortium : Setting
{
    private static readonly string[] Names = ["my", "bolt", "cargo", "delta"];

    private readonly List<string> _urls = [];
    private string _members = "";

    public override async Task InitializeAsync()
    {
        foreach (var name in Names)
        {
            var address = $"127.0.0.1:{FreePort()}";
            _members += (await TypeAsync("consortium", "init", name, "--address", address, "--data", Scratch[name])).Out;
            if (name == Names[0])
            {
                await LockAsync(Scratch[name]);
            }

            _urls.Add(await ServeAsync(new ServerOptions(Scratch[name], AnyPort) { MemberPort = address }));
        }

        Url = _urls[0];
    }

    internal override string? RefusalOf(Feature feature) => feature switch
    {
        Feature.Closing or Feature.Deletion or Feature.Rules or Feature.Witnesses => "409 ledger-conflict",
        Feature.Webhooks => "409 webhook-conflict",
        Feature.Shards or Feature.TimeZones => "400 malformed-request",
        _ => null,
    };

    internal override async Task<Answer> CreateAsync(string ledger, string terms)
    {
        var body = JsonNode.Parse($"{{{terms}}}")!;
        body["members"] =
            $"synod members 1\nledger my.example/{ledger}/0 2020-01-01T00:00:00Z\n{_members}issuer JPY/0 my\nissuer USD/2 my\n";
        var answers = await Task.WhenAll(Names.Select((name, member) =>
        {
            body["as"] = name;
            return SendAsync(_urls[member], new Request("PUT", "/v1/ledgers/" + ledger, body.ToJsonString()), member == 0 ? Key : null);
        }));
        return answers[0];
    }
}
