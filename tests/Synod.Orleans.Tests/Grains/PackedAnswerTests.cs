using Synod.Ledger;
using Synod.Proofs;
using Synod.Runtime;

namespace Synod.Grains.Tests;

public class PackedAnswerTests
{
    private static readonly Asset Usd = Asset.Parse("USD/2");
    private static readonly EntryPlace Place = new(1, 2, 3, new Timestamp(4));
    private static readonly Totals Sums = new(new Amount(UInt128.MaxValue), new Amount(ulong.MaxValue), new Amount(5), default);
    private static readonly Account Payer = new(AccountId.Parse("a"), Usd, NormalSide.Debit, Overdraft.Unlimited, 6, Sums);

    private static readonly Account Payee =
        new(AccountId.Parse("b"), Usd, NormalSide.Credit, new Overdraft(new Amount(7)), 8, default) { Change = new(9, 10, 11) };

    private static readonly TransactionView View = new(
        new TransactionPosted(Place.Timestamp, TransactionId.Parse("t"), new([LedgerCluster.Move("a", "b", 1)]), default, null, null),
        Place, null, null, null, Metadata.Of(("name", "Zoë"), ("order", "12")), new byte[] { 13, 14 }, new Seen(1, 2, Hash256.Of([15])))
    {
        Accounts = [new(1, Payer, []), new(1, Payee, [])],
        Assets = new([Usd]),
    };

    private static readonly CommandResult.Done[] Results =
        [DoneOf(View), DoneOf(View with { Metadata = Metadata.None, MetadataSalt = null })];

    [Fact]
    public void Every_value_survives()
    {
        var read = Pack(Results)!.Unpack().Results.Cast<CommandResult.Done>().ToArray();

        Assert.Equal(Results.Select(WithoutLists), read.Select(WithoutLists));
        Assert.All(read, done => Assert.Equal(View.Accounts, done.Transaction!.Accounts));
        Assert.Equal([13, 14], read[0].Transaction!.MetadataSalt!.Value.ToArray());
        Assert.Null(read[1].Transaction!.MetadataSalt);

        static CommandResult.Done WithoutLists(CommandResult.Done done) =>
            done with { Transaction = done.Transaction! with { Accounts = null, MetadataSalt = null } };
    }

    [Fact]
    public void The_layout_is_that_of_released_silos() =>
        Assert.Equal("7a925a3daf9cc304", Hash256.Of(Pack(Results)!.Results).ToString()[..16]);

    [Fact]
    public void An_answer_with_any_further_value_is_not_packed()
    {
        CommandResult[] others =
        [
            new CommandResult.Failed(new OutcomeUnknownException("Lost.")),
            DoneOf(null),
            DoneOf(View) with { IsRepeat = true },
            DoneOf(View with { Metadata = null }),
            DoneOf(View with { Revision = 1 }),
            DoneOf(View with { Remaining = new([new Amount(1)]) }),
            DoneOf(View with { Seen = View.Seen with { Height = 3 } }),
            DoneOf(View with { Accounts = [new(1, Payer with { Status = AccountStatus.Frozen }, [])] }),
            DoneOf(View with { Accounts = [new(1, Payer, new Hold[1])] }),
        ];

        Assert.All(others, other => Assert.Null(Pack([DoneOf(View), other])));
    }

    private static CommandResult.Done DoneOf(TransactionView? view) =>
        new(Place, IsRepeat: false) { Leaf = Hash256.Of([16]), Transaction = view };

    private static PackedAnswer? Pack(IReadOnlyList<CommandResult> results) => PackedAnswer.TryPack(new Submitted(results, null));
}
