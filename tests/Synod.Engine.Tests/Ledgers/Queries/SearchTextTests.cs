using System.Text;
using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>docs/reference/api/README.md, "Text search".</summary>
public class SearchTextTests
{
    private static readonly (string One, string Other)[] Spellings =
    [
        ("Úvěrová", "uverova"), ("АПТЕКА", "аптека"), ("Ёлка", "елка"), ("IŞIK", "ışık"), ("İzmir", "izmir"), ("ΦΟΥΡΝΟΣ", "φούρνος"),
        ("Καφές", "ΚΑΦΕΣ"), ("Straße", "STRASSE"), ("GROẞ", "groß"), ("Łódź", "LODZ"), ("Søren Cœur", "soren coeur"),
        ("Nguyễn Đức", "NGUYEN DUC"), ("Café Noir", "Cafe\u0301\u00A0Noir"), ("Mül\u00ADler", "muller"),
        ("ԵՐԵՎԱՆ", "երեվան"),
        ("ᲗᲑᲘᲚᲘᲡᲘ", "თბილისი"), ("أَحْمَد", "احمد"), ("שָׁלוֹם", "שלום"),
        ("ｶﾞｽ", "ガス"), ("ＡＢＣ１", "abc1"), ("𞤀𞤣", "𞤢𞤁"),
    ];

    [Theory]
    [InlineData("Müller", "Mueller")]
    [InlineData("аптека", "apteka")]
    [InlineData("किला", "कुल")]
    [InlineData("กิน", "กน")]
    [InlineData("한국", "하")]
    [InlineData("a-b", "ab")]
    [InlineData("plain", "東")]
    public void Other_letters_do_not_match(string text, string search) => Assert.False(new SearchText(search).IsIn(text));

    [Fact]
    public void Every_character_folds_like_its_other_case_and_folds_only_once()
    {
        // The iota subscript is an accent, although its capital is a letter.
        var characters = Enumerable.Range(0, 0x20000).Where(code => Rune.IsValid(code) && code != 0x345).Select(code => new Rune(code));

        Assert.Empty(
            from character in characters
            let folded = SearchText.Fold(character.ToString())
            where SearchText.Fold(folded) != folded || SearchText.Fold(Rune.ToUpperInvariant(character).ToString()) != folded
            select $"U+{character.Value:X4}");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1021)]
    [InlineData(1022)]
    public void The_end_of_a_long_text_is_searched(int before) => Assert.True(new SearchText("ADA").IsIn(new string('x', before) + "ada"));

    [Fact]
    public void A_search_of_ASCII_allocates_nothing()
    {
        var search = new SearchText("Müller");
        Assert.True(search.IsIn("Ada Muller"));

        var before = GC.GetAllocatedBytesForCurrentThread();
        var isFound = search.IsIn("Ada Lovelace");

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
        Assert.False(isFound);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Accounts_and_transactions_are_found_by_either_spelling(int shards)
    {
        await using var machine = new Machine { Options = Machine.Patient };
        var server = await machine.StartAsync();
        await server.CreateLedgerAsync(Machine.Bank, shards, default);
        var cases = Spellings.Concat(Spellings.Select(pair => (One: pair.Other, Other: pair.One))).ToArray();
        await machine.SubmitAsync(server, [Machine.Open("source", Overdraft.Unlimited)]);
        await machine.SubmitAsync(
            server, [.. cases.Select((pair, i) => Machine.Open($"{i}", Overdraft.None) with { Metadata = Named(pair.One) })]);
        await machine.SubmitAsync(server, [.. cases.Select((pair, i) => Pay(i) with { Metadata = Named(pair.One) })]);

        // The first search of the accounts builds the Bloom filters that the others use.
        for (var i = 0; i < cases.Length; i++)
        {
            var text = cases[i].Other;
            string[] both = [$"{i % Spellings.Length}", $"{(i % Spellings.Length) + Spellings.Length}"];
            var accounts = await server.RunAsync(Machine.Bank, new ListAccounts(new("", null) { Text = text }, null, 100), default);
            var payments = await server.RunAsync(Machine.Bank, new ListTransactions(new() { Search = text }, null, 100), default);

            Assert.Equivalent(both, accounts.Accounts.Select(listed => listed.Account.Id.Value), strict: true);
            Assert.Equivalent(both, payments.Transactions.Select(view => view.Creation.Id.Value), strict: true);
        }

        var byId = await server.RunAsync(Machine.Bank, new ListAccounts(new("", null) { Text = "SÓURÇE" }, null, 100), default);
        Assert.Equal("source", Assert.Single(byId.Accounts).Account.Id.Value);
    }

    [Fact]
    public async Task A_transaction_is_found_by_its_newest_metadata_only()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Machine.Pay("t", "world", "a", 1) with { Metadata = Named("Ada") });
        await server.SubmitOneAsync(new ChangeMetadata(TransactionId.Parse("t"), Named("Grace")));

        Assert.Equal((0, 1), (await CountAsync("ada"), await CountAsync("grace")));

        async Task<int> CountAsync(string text) =>
            (await server.RunAsync(Machine.Bank, new ListTransactions(new() { Search = text }, null, 100), default)).Transactions.Count;
    }

    private static SubmitTransaction Pay(int number) => Machine.Pay($"{number}", "source", $"{number}", 1);

    private static Metadata Named(string name)
    {
        Assert.True(Metadata.TryCreate([new("name", $"({name})")], out var metadata, out _));
        return metadata;
    }
}
