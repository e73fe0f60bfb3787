using System.Text;
using Synod.Ledger;
using Synod.Proofs;
using Synod.Storage.Memory;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>The key that signs the checkpoints changes, and a verifier that trusts the first key can follow the change.</summary>
public sealed class SignerChangeTests : IAsyncDisposable
{
    private readonly Machine _machine = new();
    private readonly TestSigner _next = new();

    private TestSigner First => _machine.Signer;

    public async ValueTask DisposeAsync()
    {
        await _machine.DisposeAsync();
        _next.Dispose();
    }

    [Fact]
    [Trait("Tier", "Thorough")]
    public async Task Under_load_nothing_is_refused_and_every_receipt_holds()
    {
        var server = await _machine.StartWithBankAsync(shards: 2);
        var trusted = await KeysAsync(server, Bank);
        await server.SubmitOneAsync(Pay("first", "world", "a", 1));
        var payers = Enumerable.Range(0, 4).Select(payer => PayAsync(server, payer, 100)).ToArray();
        Use(_next, Whole(First));
        await Task.WhenAll(payers);
        await server.SubmitAsync(Bank, [.. "abcdefgh".Select(c => Pay($"last-{c}", "world", $"{"abcd"[c % 4]}", 1))], default);

        Assert.All(await KeysAsync(server, Bank), key => Assert.Equal(_next.PublicKey.ToArray(), key.PublicKey.ToArray()));
        var changes = await server.RunAsync(Bank, new ListKeyChanges(), default);
        Assert.Equal(2, changes.Count);
        var keys = TrustedKeys.Parse(string.Join('\n', trusted) + "\n" + string.Concat(changes));
        var signers = new HashSet<VerifierKey>();
        foreach (var id in payers.SelectMany(payer => payer.Result).Concat(["first", "last-a"]))
        {
            var receipt = await server.RunAsync(Bank, new FindReceipt(TransactionId.Parse(id)), default);
            signers.Add(LedgerReceipt.Verify(receipt!, keys).Subject.Proof.Key);
        }

        Assert.Contains(signers, trusted.Contains);
        Assert.Contains(signers, signer => !trusted.Contains(signer));
    }

    [Fact]
    public async Task A_balance_is_stated_anew_on_the_next_day_and_after_a_change_of_the_key()
    {
        var server = await _machine.StartWithBankAsync();
        var first = await ProveAsync();
        var again = await ProveAsync();
        _machine.Time.Advance(TimeSpan.FromDays(1));
        var nextDay = await ProveAsync();
        Use(_next, Whole(First));
        await server.SubmitOneAsync(Pay("of-others", "world", "b", 1));
        var newKey = await ProveAsync();

        Assert.Equal(first, again);
        Assert.NotEqual(first, nextDay);
        Assert.Equal("a", LedgerStatement.Verify(newKey, await KeysAsync(server, Bank)).End.Entry.Id.Value);

        async Task<string> ProveAsync() => (await server.RunAsync(Bank, new ProveBalance(AccountId.Parse("a"), null), default))!.File!;
    }

    [Fact]
    public async Task The_statement_of_a_period_with_a_change_of_the_key_verifies_with_the_key_history()
    {
        var server = await _machine.StartWithBankAsync();
        var (account, from) = (AccountId.Parse("a"), Timestamp.From(_machine.Time.GetUtcNow()));
        var firstKeys = await KeysAsync(server, Bank);
        await server.SubmitOneAsync(Pay("old-key", "world", "a", 1));
        Use(_next, Whole(First));
        await server.SubmitOneAsync(Pay("new-key", "world", "a", 2));
        _machine.Time.Advance(TimeSpan.FromDays(1));
        var before = Timestamp.From(_machine.Time.GetUtcNow());
        await server.RunAsync(new CloseLedgerBooks(Bank, before), default);

        var proof = await server.RunAsync(Bank, new ProvePeriodStatement(account, from, before, MayState: true), default);

        Assert.Equal(3, Verify(TrustedKeys.Parse(await server.RunAsync(Bank, new ReadKeyHistory(), default))).Credits);
        Assert.Equal(ProofFault.UnknownSigner, Assert.Throws<ProofException>(() => Verify(firstKeys)).Fault);

        VerifiedStatement Verify(IReadOnlyList<VerifierKey> keys)
        {
            var verifier = new StatementVerifier(ExpectedStatement.OfDates(Bank, account, from, before), keys);
            verifier.Add(Encoding.UTF8.GetBytes(Assert.IsType<StatementProof.File>(proof).Text));
            return verifier.Finish();
        }
    }

    [Fact]
    public async Task A_server_that_was_killed_in_the_middle_goes_on_at_its_next_start()
    {
        await (await _machine.StartWithBankAsync(shards: 3)).DrainAsync();
        Use(_next, Whole(First));
        _machine.Stores[0].BeforeWrite = (shard, _, _) =>
            shard == new ShardKey(Bank, 1) ? throw new StoreException("Here the power fails.") : Task.CompletedTask;
        var server = _machine.NewServer();
        var starting = server.StartAsync(default);
        await Task.WhenAll(server.Shards.Where(shard => shard.Key.Number != 1).Select(shard => shard.Recovered));
        await server.DisposeAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => starting);

        _machine.Stores[0].BeforeWrite = (_, _, _) => Task.CompletedTask;
        server = await _machine.StartAsync();

        foreach (var ledger in (LedgerName[])[LedgerName.Directory, Bank])
        {
            Assert.All(await KeysAsync(server, ledger), key => Assert.Equal(_next.PublicKey.ToArray(), key.PublicKey.ToArray()));
            Assert.Equal(ledger == Bank ? 3 : 1, (await server.RunAsync(ledger, new ListKeyChanges(), default)).Count);
        }
    }

    [Fact]
    public async Task A_lost_key_is_followed_without_its_signature()
    {
        var server = await _machine.StartWithBankAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 1));
        var trusted = await KeysAsync(server, Bank);
        await server.DrainAsync();
        Use(_next, new SigningKey(First.PublicKey, null));
        server = await _machine.StartAsync();
        var before = await ReceiptAsync(server, "t");
        await server.DrainAsync();

        // The checkpoints of the lost key vanish with the index. The newest checkpoint covers their entries.
        _machine.Index = new FaultyShardIndex();
        server = await _machine.StartAsync();

        Assert.Empty(await server.RunAsync(Bank, new ListKeyChanges(), default));
        Assert.Equal(trusted[0], LedgerReceipt.Verify(before, trusted).Subject.Proof.Key);
        var after = await ReceiptAsync(server, "t");
        Assert.Throws<ProofException>(() => LedgerReceipt.Verify(after, trusted));
        LedgerReceipt.Verify(after, await KeysAsync(server, Bank));
    }

    [Fact]
    public async Task A_process_whose_file_is_older_goes_on_with_the_new_key_if_it_has_it()
    {
        await (await _machine.StartWithBankAsync()).DrainAsync();
        Use(_next, Whole(First));
        await (await _machine.StartAsync()).DrainAsync();

        Use(First, Whole(_next));
        var server = await _machine.StartAsync();
        await server.SubmitOneAsync(Pay("t", "world", "a", 1));
        Assert.Equal(_next.PublicKey.ToArray(), (await KeysAsync(server, Bank))[0].PublicKey.ToArray());
        LedgerReceipt.Verify(await ReceiptAsync(server, "t"), await KeysAsync(server, Bank));
        await server.DrainAsync();

        foreach (SigningKey[] others in (SigningKey[][])[[], [new SigningKey(_next.PublicKey, null)]])
        {
            Use(First, others);
            var refused = await Assert.ThrowsAsync<UnavailableException>(() => _machine.NewServer().StartAsync(default));
            Assert.Contains("signing key", refused.Message, StringComparison.Ordinal);
        }
    }

    private static SigningKey Whole(TestSigner signer) => new(signer.PublicKey, signer);

    private void Use(TestSigner current, params SigningKey[] others) => First.Keys = new SigningKeys(current, others);

    private static async Task<IReadOnlyList<VerifierKey>> KeysAsync(LocalLedgers server, LedgerName ledger) =>
        [.. (await server.RunAsync(ledger, new ListVerifierKeys(), default)).Select(VerifierKey.Parse)];

    private static async Task<string> ReceiptAsync(LocalLedgers server, string id) =>
        (await server.RunAsync(Bank, new FindReceipt(TransactionId.Parse(id)), default))!;

    private static async Task<List<string>> PayAsync(LocalLedgers server, int payer, int count)
    {
        var ids = new List<string>();
        for (var i = 0; i < count; i++)
        {
            ids.Add($"t-{payer}-{i}");
            Assert.IsType<CommandResult.Done>(await server.SubmitOneAsync(Pay(ids[^1], "world", $"{"abcd"[payer]}", 1)));
        }

        return ids;
    }
}
