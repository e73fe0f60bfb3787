using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Synod.Client;
using Synod.Ledger;

namespace Synod.Gateway.Tests;

/// <summary>The gateway writes the client's models as the released API has them, also where <see cref="SynodJson"/> differs.</summary>
public class ModelJsonTests
{
    [Theory]
    [InlineData(typeof(AccountDetails), "id asset normalSide overdraft status revision metadata metadataSalt openedAt debitsPosted "
        + "creditsPosted debitsPending creditsPending balance held seen available grants permanent debitLimits")]
    [InlineData(typeof(AccountSummary), "id asset normalSide overdraft status debitsPosted creditsPosted debitsPending creditsPending "
        + "balance held available metadata debitLimits")]
    [InlineData(typeof(LedgerDetails), "name shards createdAt timeZone closedBefore heads together state timelines")]
    [InlineData(typeof(PeriodBalance), "group asset accounts debits credits balance opening closing")]
    [InlineData(typeof(ServiceDetails), "status reason warnings processes shards lastBackup mending copies witnessed followers following "
        + "format sleep missingVotes")]
    [InlineData(typeof(StatementItem), "index height timestamp effectiveAt kind transaction reference otherSide debitPosted creditPosted "
        + "debitPending creditPending balance replacedBy droppedAccounts")]
    [InlineData(typeof(TransactionDetails), "id status transfers reference metadata metadataSalt revision shard height index timestamp "
        + "effectiveAt expiresAt reverses reversedBy reversals pastOverdraft partOf resolution seen assets balances originalReference "
        + "total bounds postAt grantChanges remaining")]
    public void Members_keep_their_order(Type model, string members) => Assert.Equal(
        members.Split(' '), GatewayJson.Written.GetTypeInfo(model).Properties.Where(p => p.Get is not null).Select(p => p.Name));

    [Fact]
    public void Only_the_gateway_leaves_out_the_nulls_of_an_erasure()
    {
        var erasure = new ErasureDetails(1, []) { Followers = ["f"] };

        Assert.Equal("""{"entries":1,"missingAcceptors":[],"followers":["f"]}""", JsonSerializer.Serialize(erasure, GatewayJson.Written));
        Assert.EndsWith(
            "\"retiredAcceptors\":null}", JsonSerializer.Serialize(erasure, SynodJson.Default.ErasureDetails), StringComparison.Ordinal);
    }

    [Fact]
    public void Metadata_is_not_escaped_for_html_and_no_salt_is_null()
    {
        Assert.True(Metadata.TryCreate([new("<é>", "a+b")], out var metadata, out _));
        var version = new MetadataVersionDetails(0, metadata, null, 1, 2, default, new AuthorDetails(null, null));
        var json = JsonSerializer.Serialize(version, GatewayJson.Written);

        Assert.StartsWith("""{"revision":0,"metadata":{"<é>":"a+b"},"metadataSalt":null,""", json, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("0")]
    [InlineData("9223372036854775807")]
    [InlineData("9223372036854775808")]
    [InlineData("-9223372036854775808")]
    [InlineData("-9223372036854775809")]
    public void A_balance_keeps_its_digits_at_the_limits_of_a_long(string digits)
    {
        var step = new HistoryBalance("2026-01", 0, 0, BigInteger.Parse(digits, CultureInfo.InvariantCulture));

        Assert.Equal(digits, JsonSerializer.SerializeToElement(step, GatewayJson.Written).GetProperty("balance").GetString());
    }
}
