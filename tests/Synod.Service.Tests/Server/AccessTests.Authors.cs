using System.Net;

namespace Synod.Server.Tests;

// The callers that entries name as their authors.
public sealed partial class AccessTests
{
    [Fact]
    public async Task Transactions_are_found_by_the_name_or_the_id_of_their_author()
    {
        const string Transactions = "/v1/ledgers/bank/transactions";
        var ids = new List<string>();
        foreach (var transaction in new[] { "s-1", "s-2" })
        {
            var made = await AssertAsync(HttpStatusCode.Created, "admin", HttpMethod.Put, "/v1/keys/shop", """{"may":["bank/write"]}""");
            _keys["shop"] = made.GetProperty("secret").GetString()!;
            ids.Add(made.GetProperty("author").GetString()!);
            await AssertAsync(HttpStatusCode.Created, "shop", HttpMethod.Post, Transactions, Transfer(transaction, "till", "vault"));
            await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/keys/shop");
        }

        Assert.Equal("t-1", await FoundAsync("writer"));
        Assert.Equal("s-2 s-1", await FoundAsync("shop"));
        Assert.Equal("s-1", await FoundAsync(ids[0]));
        Assert.Equal("", await FoundAsync("writer&account=vault"));
        Assert.Equal("", await FoundAsync("nobody"));
        Assert.Equal("", await FoundAsync("Shop"));
        await AssertAsync(HttpStatusCode.BadRequest, "reader", HttpMethod.Get, Transactions + "?author=");
        await AssertAsync(HttpStatusCode.BadRequest, "reader", HttpMethod.Get, Transactions + "?author=" + new string('a', 1025));
        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Transactions + "?author=writer");

        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/authors/shop");
        Assert.Equal(("", "s-2"), (await FoundAsync("shop"), await FoundAsync(ids[1])));

        async Task<string> FoundAsync(string author) => string.Join(
            ' ',
            (await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, $"{Transactions}?author={author}"))
                .GetProperty("transactions").EnumerateArray().Select(transaction => transaction.GetProperty("id").GetString()));
    }

    [Fact]
    public async Task Entries_name_their_authors_and_the_names_can_be_erased()
    {
        const string Bank = "/v1/ledgers/bank/";
        var writer = _machine.Keys!.Keys.Single(key => key.Name == "writer").Author.ToString();
        Assert.Equal((writer, "writer"), await AuthorOfAsync("t-1"));

        // A token's subject has no name here, but has the same author id each time.
        _keys["ann"] = _provider.Token("ann", "bank/write");
        _keys["bob"] = _provider.Token("bob", "bank/write");
        foreach (var (key, id) in new[] { ("ann", "a-1"), ("bob", "b-1"), ("ann", "a-2") })
        {
            await AssertAsync(HttpStatusCode.Created, key, HttpMethod.Post, Bank + "transactions", Transfer(id, "till", "sellers:1"));
        }

        var (ann, name) = await AuthorOfAsync("a-1");
        Assert.NotNull(ann);
        Assert.Null(name);
        Assert.Equal((ann, null), await AuthorOfAsync("a-2"));
        Assert.NotEqual(ann, (await AuthorOfAsync("b-1")).Author);
        Assert.Equal(ann, (await AssertAsync(HttpStatusCode.OK, "ann", HttpMethod.Get, "/v1/caller")).GetProperty("author").GetString());
        var found = await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Bank + "transactions?author=ann");
        Assert.Equal(["a-2", "a-1"], found.GetProperty("transactions").EnumerateArray().Select(one => one.GetProperty("id").GetString()));

        await AssertAsync(HttpStatusCode.Conflict, "admin", HttpMethod.Delete, "/v1/authors/writer");
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/keys/writer");
        Assert.Equal((writer, "writer"), await AuthorOfAsync("t-1"));
        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Delete, "/v1/authors/writer");
        Assert.Equal((writer, null), await AuthorOfAsync("t-1"));
        Assert.DoesNotContain("writer", await File.ReadAllTextAsync(Path.Combine(Data, "access.json")), StringComparison.Ordinal);
        await AssertAsync(HttpStatusCode.NotFound, "admin", HttpMethod.Delete, "/v1/authors/writer");

        async Task<(string? Author, string? Name)> AuthorOfAsync(string id)
        {
            var author = await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Bank + $"transactions/{id}/author");
            return (author.GetProperty("author").GetString(), author.GetProperty("name").GetString());
        }
    }

    [Fact]
    public async Task Only_writers_mark_a_transaction_and_each_version_names_its_author()
    {
        const string Marked = "/v1/ledgers/bank/transactions/t-1";
        const string Mark = """{"metadata": {"reconciled": "yes"}}""";
        foreach (var key in new[] { "reader", "sellers" })
        {
            await AssertAsync(HttpStatusCode.Forbidden, key, HttpMethod.Patch, Marked, Mark);
        }

        await AssertAsync(HttpStatusCode.OK, "admin", HttpMethod.Patch, Marked, Mark);
        await AssertAsync(HttpStatusCode.OK, "writer", HttpMethod.Patch, Marked, """{"metadata": {"reconciled": null}}""");

        await AssertAsync(HttpStatusCode.Forbidden, "sellers", HttpMethod.Get, Marked + "/metadata");
        var versions = (await AssertAsync(HttpStatusCode.OK, "reader", HttpMethod.Get, Marked + "/metadata")).GetProperty("versions");
        Assert.Equal(
            ["writer", "admin", "writer"], versions.EnumerateArray().Select(v => v.GetProperty("by").GetProperty("name").GetString()));
    }
}
