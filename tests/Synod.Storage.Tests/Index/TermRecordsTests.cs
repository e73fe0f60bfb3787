using System.Text;
using Synod.Engine.Ports;
using Synod.Ledger;

namespace Synod.Index.Tests;

public class TermRecordsTests
{
    private static readonly SipKey Key = new(1, 2);

    // Stored indexes hold these keys.
    [Theory]
    [InlineData(0UL, 1)]
    [InlineData(ulong.MaxValue, 80)]
    [InlineData(12UL, 128)]
    public void A_key_is_the_hash_of_the_part_and_the_text(ulong part, int length)
    {
        var value = new string('é', length);

        AssertKey($"§{part} metadata note={value}", SearchTerm.Of(KeyValuePair.Create("note", value)));
        AssertKey($"§{part} reference {value}", SearchTerm.Of(Reference.Parse(value)));
        AssertKey($"§{part} account cash", SearchTerm.Of(AccountId.Parse("cash")));

        void AssertKey(string text, SearchTerm term)
        {
            var (high, low) = SipHash128.Hash(Key, Encoding.UTF8.GetBytes(text));
            Assert.Equal(new IdKey(high, low), new TermRecords(Key).KeyOf(term, part));
        }
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(1_000, 3)]
    [InlineData(5_000, 100_000)]
    public void The_records_of_a_block_are_sorted(int count, int texts)
    {
        var (random, records) = (new Random(count), new TermRecords(Key));
        var terms = Enumerable.Range(0, count).Select(_ => new TermFact(new($"{random.Next(texts)}"), (ulong)random.Next(9_000))).ToArray();

        Assert.Equal(
            terms.Select(fact => FactRecord.OfTerm(records.KeyOf(fact.Term, 0), fact.Index)).Order(),
            records.Add(default, terms, new FactRecord[count]).ToArray());
    }
}
