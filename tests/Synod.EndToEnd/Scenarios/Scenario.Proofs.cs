using System.Text.Json;
using Synod.Engine.Ports;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Contract;
using static Synod.Scenarios.Bank;

namespace Synod.Scenarios;

// docs/reference/api/README.md: receipts, proofs of balances, "Blocks" and "Tiles".
public partial class Scenario
{
    private const string Files = Ada + "/statement/files";

    [ContractFact]
    public Task Receipts_verify_with_the_published_keys() => RunAsync(async bank =>
    {
        var keys = await KeysAsync(bank);
        await OrderAsync(bank, Pending);
        await bank.PostAsync(Order + "/post").Is(201);

        Assert.IsType<PendingPosted>(LedgerReceipt.Verify(await bank.TextAsync(Order + "/receipt"), keys).Subject.Entry);
        Assert.IsType<TransactionReserved>(LedgerReceipt.Verify(await bank.TextAsync(Order + "/receipt?of=creation"), keys).Subject.Entry);
        Assert.IsType<AccountOpened>(LedgerReceipt.Verify(await bank.TextAsync(Ada + "/receipt"), keys).Subject.Entry);
        Assert.Equal(bank.Shards, (await bank.GetAsync("key").Is(200)).Lines.Length);
        Assert.Empty(await bank.TextAsync("key/changes"));
        await bank.GetAsync("transactions/my:none/receipt").Refuses("404 transaction-not-found");
    });

    [ContractFact]
    public Task A_receipt_proves_each_version_of_metadata_and_an_erasure_removes_all() => RunAsync(async bank =>
    {
        const string Versions = "transactions/my:1/metadata";
        await PayOpenAsync(bank, 1).Is(201);
        await MarkAsync(bank, "my:1", """{"state": null}""").Is(200);
        await MarkAsync(bank, "my:1", """{"state": "paid"}""").Is(200);

        var versions = await bank.GetAsync(Versions).Is(200, """versions.*.metadata={"state":"open"} {} {"state":"paid"}""");
        var receipt = LedgerReceipt.Verify(await bank.TextAsync("transactions/my:1/receipt?of=metadata"), await KeysAsync(bank));
        var shards = (await bank.GetAsync("accounts?id=my:cash&id=my:ada")).At("accounts.*.seen.shard").Distinct().Count();
        Assert.Equal((3, shards > 1), (receipt.MetadataVersions.Count, receipt.Legs.Count > 0));
        Assert.All(versions.Json.GetProperty("versions").EnumerateArray().Zip(receipt.MetadataVersions), pair => Assert.True(
            MetadataCommitment.Holds(
                pair.Second.Entry, pair.First.GetProperty("metadata").Deserialize<Metadata>()!,
                Convert.FromBase64String(pair.First.GetProperty("metadataSalt").GetString() ?? ""))));

        await bank.DeleteAsync(Versions).Is(200, "entries=2");
        await bank.GetAsync(Versions).Is(200, "versions.*.metadata=null {} null");
        Assert.Empty(await bank.FindAsync("metadata.state=paid"));
        var later = LedgerReceipt.Verify(await bank.TextAsync("transactions/my:1/receipt?of=metadata"), await KeysAsync(bank));
        Assert.Equal(receipt.MetadataVersions.Select(version => version.Entry), later.MetadataVersions.Select(version => version.Entry));
        await bank.PatchAsync("transactions/my:1", """{"metadata": {"new": "yes"}, "revision": 2}""")
            .Is(200, """metadata={"new":"yes"}""");
    });

    [ContractFact]
    public Task A_statement_proves_all_postings_of_a_balance_and_the_next_goes_on_from_it() => RunAsync(async bank =>
    {
        var keys = await KeysAsync(bank);
        await bank.PayAsync("my:in", 100).Is(201);
        await bank.PayAsync("my:order", 30, Pending, "my:ada", "my:cash").Is(201);
        await bank.PostAsync(Order + "/post", """{"id": "my:part", "amounts": ["10"]}""").Is(201);

        var first = LedgerStatement.Verify(await bank.TextAsync(Ada + "/statement"), keys);
        await bank.PostAsync(Order + "/post", "{}").Is(201);
        await bank.PostAsync("transactions/my:in/reverse", """{"id": "my:back", "amounts": ["1"]}""").Is(201);
        var next = LedgerStatement.Verify(await bank.TextAsync($"{Ada}/statement?from={first.End.Proof.Index}"), keys);
        var alone = LedgerStatement.Verify(await bank.TextAsync(Ada + "/proof"), keys);

        Assert.Equal(["100", "-10"], first.Postings.Select(posting => $"{posting.Credits - posting.Debits}"));
        Assert.Equal(90, first.End.Entry.Totals.Balance(NormalSide.Credit));
        Assert.Equal(["-20", "-1"], next.Postings.Select(posting => $"{posting.Credits - posting.Debits}"));
        Assert.Equal(first.End.Entry, next.Begin!.Entry);
        Assert.Equal((null, 69), (alone.Begin, (int)alone.End.Entry.Totals.Balance(NormalSide.Credit)));

        var ofCash = Receipt.Parse(await bank.TextAsync("accounts/my:cash/proof")).Index;
        await bank.GetAsync($"accounts/my:bob/statement?from={ofCash}").IsMalformed("query.from");
        await bank.GetAsync(Ada + "/statement?from=999").IsMalformed("query.from");
        await bank.GetAsync("accounts/my:nobody/proof").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task A_closed_month_is_proved_in_a_series_of_files_even_after_an_erasure() => RunAsync(Feature.Closing, async bank =>
    {
        const int Chats = 1_000;
        const string January = Files + "?period=2026-01";
        var chats = Enumerable.Range(0, Chats).Select(i => $$"""
            {"id": "my:{{i}}", "transfers": [{"debit": "my:ada", "credit": "my:cash", "amount": "1"}], "effectiveAt": "2026-01-15"}
            """);
        await bank.PayAsync("my:december", Chats, Dated("2025-12-31")).Is(201);
        await bank.PayAsync("my:january", 7, Dated("2026-01-01")).Is(201);
        await bank.PostAsync("transactions", $"[{string.Join(',', chats)}]").Is(201);
        await MarkAsync(bank, "my:1", """{"user": "Ada"}""").Is(200);
        await bank.DeleteAsync("transactions/my:1/metadata").Is(200);
        await bank.GetAsync(January).Refuses("422 books-open");
        await bank.PutAsync("closed", """{"before": "2026-02"}""").Is(200);

        var (month, files) = await VerifyFilesAsync(bank, January);
        var (dates, _) = await VerifyFilesAsync(bank, Files + "?effectiveFrom=2025-12&effectiveBefore=2026-01");

        Assert.Equal((2, Chats + 1, Chats, 7), (files, (int)month.Postings, (int)month.Opening, (int)month.Closing));
        Assert.Equal(month.Begin.Entry, dates.End.Entry);
        Assert.Equal(month.End.Entry, await ProvenAsync(bank, Ada + "/proof/2026-01"));
        await bank.GetAsync(January + "&from=0").IsMalformed("query");
        await bank.GetAsync(Files + "?effectiveBefore=2026-02").IsMalformed("query");
        await bank.GetAsync(January + "&cursor=abc").IsMalformed("query.cursor");
    });

    [ContractFact]
    public Task A_stretch_between_two_stated_balances_is_proved_in_recorded_order() => RunAsync(async bank =>
    {
        var stated = new List<ulong>();
        foreach (var amount in (int[])[1, 20, 300])
        {
            await bank.PayAsync($"my:{amount}", amount).Is(201);
            stated.Add((await VerifyFilesAsync(bank, Files)).Statement.End.Proof.Index);
        }

        var (stretch, _) = await VerifyFilesAsync(bank, $"{Files}?from={stated[0]}&to={stated[1]}");

        Assert.Equal((1, 1, 21), ((int)stretch.Postings, (int)stretch.Opening, (int)stretch.Closing));
        await bank.GetAsync(Files + "?from=999").IsMalformed("query.from");
        await bank.GetAsync(Files + "?to=999").IsMalformed("query.to");
        await bank.GetAsync("accounts/my:nobody/statement/files").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task A_balance_is_stated_once_until_it_changes() => RunAsync(async bank =>
    {
        var stated = new List<ulong>();
        foreach (var amount in (int[])[1, 20, 300])
        {
            await bank.PayAsync($"my:{amount}", amount).Is(201);
            await bank.TextAsync("accounts/my:cash/proof");
            stated.Insert(0, Receipt.Parse(await bank.TextAsync(Ada + "/proof")).Index);

            Assert.Equal(stated[0], Receipt.Parse(await bank.TextAsync(Ada + "/proof")).Index);
            Assert.Equal(stated[0], Receipt.Parse(await bank.TextAsync($"{Ada}/statement?from={stated[0]}")).Index);
            var whole = LedgerStatement.Verify(await bank.TextAsync(Ada + "/statement"), await KeysAsync(bank));
            Assert.Equal(stated[0], whole.End.Proof.Index);
        }

        Assert.Equal(string.Join(' ', stated), await bank.ListAsync(Ada + "/stated-balances?", "balances.*.index"));
        await bank.GetAsync(Ada + "/stated-balances").Is(200, "balances.*.balance=321 21 1");
        await bank.GetAsync("accounts/my:nobody/stated-balances").Refuses("404 account-not-found");
    });

    [ContractFact]
    public Task A_checkpoint_is_proved_to_continue_an_earlier_one() => RunAsync(async bank =>
    {
        var (keys, seen) = (await KeysAsync(bank), new List<Checkpoint>());
        var shard = (await bank.GetAsync("accounts/my:cash"))["seen.shard"];
        for (var i = 0; i < 3; i++)
        {
            await bank.PayAsync($"my:{i}", 1).Is(201);
            seen.Add(CheckpointProof.Parse((await AskAsync("old=0").Is(200)).Bytes).Verify(keys));
        }

        var between = await AskAsync($"old={seen[0].TreeSize}&height={seen[1].Height}").Is(200);
        Assert.Equal(seen[1], CheckpointProof.Parse(between.Bytes).Verify(keys, seen[0]));
        string[] wrong = ["height=1", "old=1&height=0", "old=1&height=99", $"old={seen[2].TreeSize}&height={seen[0].Height}"];
        foreach (var query in wrong)
        {
            await AskAsync(query).Refuses("400 malformed-request");
        }

        Task<Answer> AskAsync(string query) => bank.GetAsync($"shards/{shard}/checkpoint?{query}");
    });

    [ContractFact]
    public Task Blocks_pages_and_tiles_show_one_tree() => RunAsync(async bank =>
    {
        var paid = await bank.PayAsync("my:1", 1).Is(201);
        var shard = "shards/" + paid["shard"];
        var block = await bank.GetAsync($"{shard}/blocks/{paid["height"]}").Is(200);
        var bytes = await bank.GetAsync($"{shard}/blocks/{paid["height"]}", ("Accept", "application/octet-stream")).Is(200);
        Assert.Contains("transaction-posted", block.At("entries.*.kind"));
        Assert.Equal(block["hash"], $"{BlockCodec.Decode(bytes.Bytes).Header.Hash()}");

        var page = BlockPage.Decode((await bank.GetAsync(shard + "/blocks?from=1&wait=0").Is(200)).Bytes);

        // No member signs the first block of a consortium.
        Assert.All(page.Index().Skip(setting is Consortium ? 1 : 0), one =>
        {
            var (header, signed) = (BlockCodec.Decode(one.Item.Bytes).Header, Checkpoint.Parse(SignedNote.Parse(one.Item.Checkpoint).Text));
            Assert.Equal(((ulong)one.Index + 1, header.Hash()), (header.Height, signed.BlockHash));
        });
        Assert.InRange(page.Count, int.Parse(paid["height"], null), 99);
        Assert.Empty(BlockPage.Decode((await bank.GetAsync(shard + "/blocks?from=100&wait=0").Is(200)).Bytes));

        var timeline = Timeline.Of(Checkpoint.Parse(SignedNote.Parse(await bank.TextAsync(shard + "/checkpoint")).Text).Origin);
        var log = timeline.IsFirst ? shard + "/log" : $"{shard}/timelines/{timeline.Id}/log";
        await bank.GetAsync(shard + "/timelines/00000001/log/checkpoint").Refuses("410 history-lost");
        await bank.GetAsync(shard + "/timelines/first/log/checkpoint").IsMalformed("path.timeline");
        var size = Checkpoint.Parse(SignedNote.Parse(await bank.TextAsync(log + "/checkpoint")).Text).TreeSize;
        var hashes = (await bank.GetAsync($"{log}/tile/0/000.p/{size}").Is(200)).Bytes.Chunk(32).Select(Convert.ToHexStringLower);
        Assert.Subset(hashes.ToHashSet(), block.At("entries.*.leafHash").ToHashSet());
        var bundle = await bank.GetAsync($"{log}/tile/entries/000.p/{size}").Is(200);
        Assert.Equal(bundle.Bytes, (await bank.GetAsync($"{log}/tile/entries%2F000.p%2F{size}").Is(200)).Bytes);
        await bank.GetAsync($"{log}/tile/entries%252F000").IsMalformed("path.tile");
        await bank.GetAsync(shard + "/blocks/999").Refuses("404 block-not-found");
        await bank.GetAsync("shards/9/checkpoint").Refuses("404 shard-not-found");
    });

    [ContractFact]
    public Task A_majority_has_voted_for_a_payments_block() => RunAsync(async bank =>
    {
        var paid = await bank.PayAsync("my:1", 1).Is(201);
        var blocks = $"shards/{paid["shard"]}/blocks";

        var slot = await bank.GetAsync($"{blocks}/{paid["height"]}/votes").Is(200, "chosen=true");

        Assert.InRange(slot.At("votes.*.state").Count(state => state == "accepted"), int.Parse(slot["majority"], null), 7);
        await bank.GetAsync(blocks + "/999/votes").Refuses("404 block-not-found");
        await bank.GetAsync($"{blocks}/{ulong.MaxValue}/votes").Refuses("404 block-not-found");
        await bank.GetAsync("shards/9/blocks/1/votes").Refuses("404 shard-not-found");
        await bank.GetAsync(blocks + "/0/votes").IsMalformed("path.height");
    });

    // Follows the header Link through all files of a statement.
    private static async Task<(VerifiedStatement Statement, int Files)> VerifyFilesAsync(
        Bank bank, string first, WitnessPolicy? policy = null)
    {
        var verifier = new StatementVerifier(expected: null, await KeysAsync(bank), policy);
        var files = 0;
        for (var address = first; address is not null; files++)
        {
            var file = await bank.GetAsync(address).Is(200);
            verifier.Add(file.Bytes);
            address = file.Headers.TryGetValue("Link", out var link) ? Files + link.Split('<', '>')[1] : null;
        }

        return (verifier.Finish(), files);
    }

    private static async Task<IReadOnlyList<VerifierKey>> KeysAsync(Bank bank) => TrustedKeys.Parse(await bank.TextAsync("key/history"));
}
