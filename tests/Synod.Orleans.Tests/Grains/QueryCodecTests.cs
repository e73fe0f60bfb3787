using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Engine.Ledgers;
using Synod.Engine.Shards;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Grains.Tests;

/// <summary>The encoding of the questions that silos send to each other's shards.</summary>
public class QueryCodecTests
{
    private static readonly Serializer Serializer =
        new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();

    private static readonly Transfer Move = new(AccountId.Parse("a"), AccountId.Parse("b"), new(1));

    // One value of each type that occurs in a question.
    private static readonly object[] Values =
    [
        7, 8UL, new[] { 8UL, 9UL }, true, TimeSpan.FromSeconds(9), ReadConsistency.Local, ReceiptOf.Creation, new AsOf(3, null),
        AccountId.Parse("a"), new[] { AccountId.Parse("a") }, TransactionId.Parse("t"), new[] { TransactionId.Parse("t") },
        new ChainPlace(default, 1, 2), new DateRange(null, new Timestamp(5)), new Past(new Timestamp(5), [new ShardCut(1, 2, 3)]),
        new AccountFilter("a:", null), new SumFilter("a:", 1), new EventFilter("a:", EventKinds.Posted),
        new TransactionFilter { Status = TransactionStatus.Voided }, new Timestamp(5), "Europe/Prague", new ShardSize(8, 2),
        new Proofs.Timeline(6), LedgerName.Parse("bank"), new[] { LedgerName.Parse("bank") }, new[] { LedgerState.Sealed },
        new GrantFilter("a:", ExpiresBefore: new Timestamp(5)), new GrantPlace(new Timestamp(5), AccountId.Parse("a"), Rank: 2),
        new HomeCursor(1, 2), new ReservationChanges(new[] { TransactionId.Parse("t") }, 3, HasMore: true, AffectsRead: true),
        new[] { new Hold(TransactionId.Parse("t"), 4, 1, 2, IsPending: true, new Timestamp(5), new TransferList([Move])) },
        BulkTransactions.ToBatch([new SubmitTransaction(
            TransactionId.Parse("t"), [Move], null, Metadata.None, default)]),
    ];

    public static TheoryData<string> Questions => [.. All.Keys];

    private static Dictionary<string, Type> All { get; } = typeof(ShardQuery).Assembly.GetTypes()
        .Where(type => type.IsSubclassOf(typeof(ShardQuery)) && !type.IsAbstract).ToDictionary(type => type.Name);

    [Theory]
    [MemberData(nameof(Questions))]
    public void Every_question_arrives_as_it_was_asked(string name)
    {
        var values = All[name].GetConstructors().Single().GetParameters();
        for (var said = values.Count(value => !value.HasDefaultValue); said <= values.Length; said++)
        {
            var asked = (ShardQuery)Activator.CreateInstance(
                All[name], [.. values.Select((value, i) => i < said ? ValueOf(value.ParameterType) : value.DefaultValue)])!;
            Assert.Equivalent(asked, Serializer.Deserialize<ShardQuery>(Serializer.SerializeToArray(asked)), strict: true);
        }
    }

    [Theory]
    [InlineData("SortTransactions")] // There is no such question.
    [InlineData("ListVerifierKeys")] // It has fewer values.
    public void An_older_silo_refuses_what_it_does_not_know(string known)
    {
        var bytes = Serializer.SerializeToArray<ShardQuery>(new ListTransactions(new TransactionFilter(), null, 7));
        Encoding.ASCII.GetBytes(known, bytes.AsSpan(bytes.AsSpan().IndexOf("ListTransactions"u8)));

        var refused = Assert.Throws<UnavailableException>(() => Serializer.Deserialize<ShardQuery>(bytes));
        Assert.Contains($"older version does not support this {known}.", refused.Message, StringComparison.Ordinal);
    }

    private static object ValueOf(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        return Values.FirstOrDefault(type.IsInstanceOfType) ?? throw new ArgumentException($"Add a value of {type} to {nameof(Values)}.");
    }
}
