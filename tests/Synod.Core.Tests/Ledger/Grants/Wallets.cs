namespace Synod.Ledger.Tests;

/// <summary>A shard for tests of grants, and short texts of its grants and their changes.</summary>
internal static class Wallets
{
    /// <summary>A shard at second 2 with "bank" (may owe), "promo" (normal side debit), "sales", "ada" and "bob".</summary>
    public static TestShard Open() => new TestShard().Have(
        Make.Open("bank", "unlimited"), Make.Open("promo", side: NormalSide.Debit), Make.Open("sales"), Make.Open("ada"), Make.Open("bob"))
        .Next(2);

    public static SubmitTransaction Give(string id, UInt128 amount, long until, string to = "ada", string from = "promo") =>
        Make.Post(id, Make.Move(from, to, amount)) with { Expiries = [new(0, Make.At(until))] };

    public static SubmitTransaction TopUp(string id, UInt128 amount, string to = "ada") => Make.Post(id, Make.Move("bank", to, amount));

    public static SubmitTransaction Pay(string id, UInt128 amount, string from = "ada") => Make.Post(id, Make.Move(from, "sales", amount));

    public static SubmitTransaction Hold(string id, UInt128 amount, long? timeout = null) =>
        Make.Reserve(id, timeout, Make.Move("ada", "sales", amount));

    public static ReverseTransaction Refund(string id, string original, params UInt128[] amounts) =>
        Make.Reverse(id, original) with { Amounts = amounts.Length == 0 ? null : [.. amounts.Select(Make.Units)] };

    public static ReverseTransaction ChargeBack(string id, string original, params UInt128[] amounts) =>
        Refund(id, original, amounts) with { PastOverdraft = true };

    public static ChangeGrant Expire(string id, long at) => new(Make.Id(id), Make.At(at));

    public static ChangeGrant End(string id) => ChangeGrant.End(Make.Id(id));

    /// <summary>Appends the entry of a block's first command without the lapses that follow it, as versions before 3.0 did.</summary>
    public static TestShard HaveWithoutLapse(this TestShard shard, Command command)
    {
        var trial = shard.Draft.Recreate();
        Assert.True(trial.TryExecute(command, shard.History, default, out var outcome));
        var entry = trial.Effects[(int)(Assert.IsType<Outcome.Applied>(outcome).Index - trial.FirstIndex)].Entry;
        Assert.Null(shard.Draft.Overlay.Stage(entry));
        Assert.True(shard.Draft.TryAppend(entry, EntryCodec.Encode(entry), Metadata.None, default, out _));
        return shard;
    }

    /// <summary>Executes a command that must be refused because of a grant, and returns the reason.</summary>
    public static string Against(this TestShard shard, Command command)
    {
        var why = Assert.IsType<Outcome.Refused>(shard.Do(command)).Why;
        Assert.Equal(RefusalCode.AgainstGrant, why.Code);
        return why.Detail;
    }

    /// <summary>Executes a command that must succeed, and describes the grant changes of its entry.</summary>
    public static string ChangesOf(this TestShard shard, Command command)
    {
        var index = Assert.IsType<Outcome.Applied>(shard.Do(command)).Index;
        return Describe(shard.Draft.Effects[(int)(index - shard.Draft.FirstIndex)].Entry);
    }

    public static string Describe(Entry entry) => string.Join(
        ", ", entry.Additions?.GrantChanges?.Select(change => $"{change.Kind} {change.Transaction} {change.Amount}") ?? []);

    /// <summary>The lapses of the block in hand, each with the second of its date.</summary>
    public static string Lapses(this TestShard shard) => string.Join(", ", shard.Draft.Effects.Select(effect => effect.Entry)
        .Where(entry => entry.IsLapse).Select(entry => $"{Describe(entry)} at {entry.EffectiveAt.Microseconds / 1_000_000}"));

    /// <summary>Commits the block in hand, and describes an account: left and reserved of each grant, then the balance.</summary>
    public static string Wallet(this TestShard shard, string account = "ada")
    {
        shard.Commit();
        var grants = shard.State.GrantsOf(Make.Account(account)).Select(grant => $"{grant.Transaction} {grant.Left}/{grant.Reserved}");
        return string.Join(", ", grants.Append($"= {shard.Totals(account).Balance(NormalSide.Credit)}"));
    }

    /// <summary>Commits the block in hand, and audits the chain.</summary>
    public static void Audit(this TestShard shard, Func<Stream>? scratch = null)
    {
        shard.Commit();
        Assert.Equal(shard.State.Height, TestLedger.Audit(shard, shard.Blocks.Count, scratch).Finish().Blocks);
    }

    /// <summary>Transactions in columns, as a gateway hands them in.</summary>
    public static TransactionBatch Columns(params SubmitTransaction[] transactions)
    {
        var builder = new TransactionBatchBuilder(transactions.Length);
        foreach (var one in transactions)
        {
            Assert.All(one.Transfers, move => Assert.True(builder.TryAddTransfer(move.Debit.AsSpan(), move.Credit.AsSpan(), move.Amount)));
            var options = one.Expiries is null ? null : new TransactionOptions(null, Metadata.None) { Expiries = new(one.Expiries) };
            Assert.True(builder.TryAdd(one.Id.AsSpan(), options: options, effectiveAt: one.EffectiveAt));
        }

        return builder.Build();
    }
}
