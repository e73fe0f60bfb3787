using Microsoft.Data.Sqlite;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Cli.Tests;

/// <summary>How hand-made blocks become rows of the mirror's tables.</summary>
public sealed class MirrorRowsTests : IDisposable
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly Timestamp Now = new(1_000_000);
    private static readonly AccountId Cash = AccountId.Parse("cash");
    private static readonly AccountId Ada = AccountId.Parse("ada");

    private readonly Scratch _directory = new();
    private LedgerCalendar _calendar = LedgerCalendar.OfUtc;

    private MirroredLedger Mirrored => new(Bank, _calendar);

    private string File => _directory["bank.db"];

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Reservations_end_as_the_ledger_ended_them()
    {
        await WriteAsync(
            [Reserve("posted", 10), Reserve("voided", 20), Reserve("expired", 30), Reserve("open", 40)],
            [
                new PendingPosted(Now, Id("posted"), Moves(7)),
                new PendingVoided(Now, Id("voided")),
                new PendingExpired(Now, Id("expired")),
            ]);

        Assert.Equal(
            ["expired|expired|30|0", "open|pending|40|", "posted|posted|10|7", "voided|voided|20|0"],
            await ReadAsync("select id, status, amount, posted from transactions join transfers using (shard, position) order by id"));
        Assert.Equal(
            ["ada|7|0|7|0|40", "cash|-7|7|0|40|0"],
            await ReadAsync("""
                select account, balance, debits_posted, credits_posted, debits_pending, credits_pending from balances order by account
                """));
        Assert.Equal(["ada|posted|cash|0|7", "cash|posted|ada|7|0"], await ReadAsync(
            "select account, transaction_id, other_account, debit, credit from entries order by account"));
    }

    [Fact]
    public async Task A_day_is_that_of_the_ledger()
    {
        Assert.True(LedgerCalendar.TryFind("Europe/Prague", out var prague));
        Assert.True(prague.TryParse("2026-02-01", out var begin));
        var (day, before) = (new Additions { EffectiveAt = begin }, new Additions { EffectiveAt = new Timestamp(begin.Microseconds - 1) });
        _calendar = prague;
        await WriteAsync(
            [
                Post("first", 1) with { Additions = day }, Post("last", 1) with { Additions = before },
                Reserve("later", 1), Reserve("never", 1),
            ],
            [new PendingPosted(Now, Id("later"), Moves(1)) { Additions = day }, new PendingVoided(Now, Id("never"))]);

        Assert.Equal(
            ["first|2026-02-01", "last|2026-01-31", "later|2026-02-01", "never|"],
            await ReadAsync("select id, effective_day from transactions order by id"));
        Assert.Equal(
            ["first", "later"],
            await ReadAsync("""
                select transaction_id from entries
                where account = 'ada' and effective_day >= '2026-02-01' and effective_day < '2026-03-01' order by transaction_id
                """));
    }

    [Theory]
    [InlineData("bank")]
    [InlineData("b*")]
    public async Task The_end_of_a_reservation_scans_no_table(string scope)
    {
        const int Rows = 5_000;
        await using var connection = new SqliteConnection($"Data Source={File};Pooling=False");
        await using var database = await OpenAsync(connection, scope);
        var first = BlockOf([.. Enumerable.Range(0, Rows).Select(number => Reserve($"r-{number}", 10))], null);
        var (reservations, ending) = (new MirrorBatch(), new MirrorBatch());
        var mirrored = reservations.Add(new MirroredShard(0, 0, 0, Hash256.Zero), first);
        ending.Add(mirrored, BlockOf([new PendingVoided(Now, Id("r-7"))], null, first));
        await database.WriteAsync(Mirrored, reservations, default);
        var steps = 0;
        SQLitePCL.raw.sqlite3_progress_handler(connection.Handle, 1, CountStep, null);

        await database.WriteAsync(Mirrored, ending, default);

        Assert.InRange(steps, 1, Rows);
        Assert.Equal(["r-7"], await ReadAsync("select id from transactions join transfers using (shard, position) where posted = 0"));

        int CountStep(object state)
        {
            steps++;
            return 0;
        }
    }

    [Fact]
    public async Task A_reservation_may_end_in_the_block_that_made_it()
    {
        await WriteAsync([Reserve("r", 10), new PendingVoided(Now, Id("r"))]);

        Assert.Equal(["voided|0"], await ReadAsync("select status, posted from transactions join transfers using (shard, position)"));
    }

    [Fact]
    public async Task Posted_parts_of_a_reservation_leave_the_pending_totals()
    {
        const string Pending = "select account, balance, debits_pending, credits_pending from balances order by account";
        await WriteAsync([Reserve("r", 100)], [Part("one", 30, isLast: false), Part("two", 20, isLast: false)]);
        Assert.Equal(["ada|50|0|50", "cash|-50|50|0"], await ReadAsync(Pending));
        var guide = await System.IO.File.ReadAllTextAsync(Checkout.PathOf("docs/guides/mirror.md"));
        var example = guide[guide.IndexOf("-- What remains", StringComparison.Ordinal)..].Split(';')[0];
        Assert.Equal(["r||50"], await ReadAsync(example.Replace("bank.", "", StringComparison.Ordinal)));

        System.IO.File.Delete(File);
        await WriteAsync([Reserve("r", 100)], [Part("one", 30, isLast: false), Part("rest", 70, isLast: true)]);
        Assert.Equal(["ada|100|0|0", "cash|-100|0|0"], await ReadAsync(Pending));
        const string Parts = "select id, status, part_of from transactions order by id";
        Assert.Equal(["one|posted|r", "r|posted|", "rest|posted|r"], await ReadAsync(Parts));

        static TransactionPosted Part(string id, UInt128 amount, bool isLast) => Post(id, amount) with
        {
            Additions = new Additions { Capture = new Capture(Id("r"), isLast, null) },
        };
    }

    // A reservation of version 2.0 drew when it was made. Now only its captures and its post draw.
    [Theory]
    [InlineData(true, "50|30")]
    [InlineData(false, "80|0")]
    public async Task Credit_counts_when_it_is_posted_whenever_its_reservation_drew(bool drawsWhenReserved, string remainingAndReserved)
    {
        var expiry = new Timestamp(Now.Microseconds + 1);
        var asset = Asset.Parse("EUR/2");
        Entry[] entries =
        [
            new AccountOpened(Now, Cash, asset, NormalSide.Credit, Overdraft.Unlimited, null),
            new AccountOpened(Now, Ada, asset, NormalSide.Credit, Overdraft.None, null),
            Post("plan", 100) with { Additions = Changes(GrantChangeKind.Given, 100) },
            new TransactionReserved(Now, Id("job"), Spends(50), default, null, null)
            {
                Additions = drawsWhenReserved ? Changes(GrantChangeKind.Drawn, 50) : null,
            },
            new TransactionPosted(Now, Id("part"), Spends(20), default, null, null)
            {
                Additions = Changes(GrantChangeKind.Drawn, 20) with { Capture = new Capture(Id("job"), false, null) },
            },
        ];

        await WriteAsync(entries);

        Assert.Equal([remainingAndReserved], await ReadAsync("select remaining, reserved from grants"));
        Assert.Equal(["cash|100|20|0|80"], await ReadAsync("select giver, given, used, lapsed, outstanding from credit_months"));

        static TransferList Spends(UInt128 amount) => new([new Transfer(Ada, Cash, new Amount(amount))]);

        Additions Changes(GrantChangeKind kind, UInt128 amount) =>
            new() { GrantChanges = new([new GrantChange(0, kind, Id("plan"), expiry, Cash, new Amount(amount))]) };
    }

    [Fact]
    public void A_scheduled_grant_is_given_once_when_it_is_posted()
    {
        var given = new GrantChange(0, GrantChangeKind.Given, Id("plan"), new Timestamp(Now.Microseconds + 1), Cash, new Amount(100));
        var gives = new Additions { GrantChanges = new([given]) };
        var header = BlockOf([Post("a", 1), Post("b", 1)], null).Header;
        Entry[] entries =
        [
            Reserve("plan", 100) with { Additions = gives }, new PendingPosted(Now, Id("plan"), Moves(100)) { Additions = gives },
        ];
        var grants = new MirroredGrants();

        // The entries' bytes do not matter to a mirror.
        grants.Add(new Block(header, [default, default], entries, []));

        Assert.Equal((1ul, Ada, false), grants.Changes.Select(row => (row.Position, row.Holder, row.IsPending)).Single());
    }

    [Theory]
    [InlineData(0ul, false, "Ada")]
    [InlineData(0ul, true, "Ada")]
    [InlineData(1ul, false, "")]
    [InlineData(1ul, true, "")]
    public async Task An_erasure_spares_metadata_that_replaced_the_listed_entries(ulong listed, bool isOneBatch, string left)
    {
        Assert.True(Metadata.TryCreate([new("name", "Ada")], out var metadata, out _));
        var opened = new AccountOpened(Now, Ada, Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.None, null);
        var changed = new AccountChanged(Now, Ada, 1, 0, Overdraft.None, AccountStatus.Open, default(NewMetadata));
        var erased = new SettingChanged(Now, MetadataErased.SettingName, new MetadataErased(new MetadataOwner(Ada), [listed]).ToText());
        Entry[][] blocks = isOneBatch ? [[opened, changed, erased]] : [[opened, changed], [erased]];

        await WriteAsync(new Dictionary<int, Metadata> { [1] = metadata }, blocks);

        Assert.Equal([left], await ReadAsync("select coalesce(metadata ->> 'name', '') from accounts"));
    }

    [Fact]
    public async Task An_erasure_reaches_an_account_that_an_older_version_wrote()
    {
        Assert.True(Metadata.TryCreate([new("name", "Ada")], out var metadata, out _));
        var opened = new AccountOpened(Now, Ada, Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.None, null);
        await WriteAsync(new Dictionary<int, Metadata> { [0] = metadata }, [opened]);
        await ReadAsync("create table older as select id, metadata from accounts; drop table accounts");
        await ReadAsync("create table accounts (id, asset, normal_side, overdraft, status, metadata, opened_at)");
        await ReadAsync("insert into accounts (id, metadata) select * from older");
        var batch = new MirrorBatch();
        batch.Erasures.Add(new MirroredErasure(0, new MetadataErased(new MetadataOwner(Ada), [0])));

        await using var database = await OpenAsync();
        await database.WriteAsync(Mirrored, batch, default);

        Assert.Equal(["ada|"], await ReadAsync("select id, metadata from accounts"));
    }

    [Fact]
    public async Task An_account_is_as_it_was_changed_last()
    {
        Assert.True(Metadata.TryCreate([new("name", "Ada")], out var metadata, out _));
        var opened = new AccountOpened(Now, Ada, Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.None, null);
        await WriteAsync(
            new Dictionary<int, Metadata> { [0] = metadata }, [opened, Change(1, AccountStatus.Frozen), Change(2, AccountStatus.Closed)]);

        Assert.Equal(["7|closed|Ada"], await ReadAsync("select overdraft, status, metadata ->> 'name' from accounts"));

        static AccountChanged Change(int revision, AccountStatus status) =>
            new(Now, Ada, revision, 0, new Overdraft(new Amount(7)), status, null);
    }

    [Theory]
    [InlineData("table accounts already exists", 1, ExitCode.Usage)]
    [InlineData("attempt to write a readonly database", 8, ExitCode.Usage)]
    [InlineData("database is locked", 5, ExitCode.Unavailable)]
    [InlineData("database or disk is full", 13, ExitCode.Unavailable)]
    public void An_exit_code_says_whether_to_try_again(string message, int code, ExitCode expected)
    {
        var failure = MirrorTarget.Parse(File).ExceptionFor(new SqliteException(message, code));

        Assert.Equal(expected, failure.Code);
        Assert.Equal($"{File}: {message}", failure.Message);
    }

    [Fact]
    public void Accounts_fill_a_batch_as_transactions_do()
    {
        const int PerBlock = 8_192;
        var (batch, mirrored, before) = (new MirrorBatch(), new MirroredShard(0, 0, 0, Hash256.Zero), (Block?)null);
        for (var first = 0; first < 4 * PerBlock; first += PerBlock)
        {
            Assert.False(batch.IsFull);
            before = BlockOf([.. Enumerable.Range(first, PerBlock).Select(Open)], null, before);
            mirrored = batch.Add(mirrored, before);
        }

        Assert.True(batch.IsFull);

        static AccountOpened Open(int number) =>
            new(Now, AccountId.Parse($"a:{number}"), Asset.Parse("EUR/2"), NormalSide.Credit, Overdraft.None, null);
    }

    [Fact]
    public async Task Amounts_are_exact_however_large()
    {
        await WriteAsync([Post("small", (UInt128)long.MaxValue), Post("large", UInt128.MaxValue)]);

        Assert.Equal(
            ["9223372036854775807|integer", "340282366920938463463374607431768211455|text"],
            await ReadAsync("select amount, typeof(amount) from transfers order by position"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_balance_over_64_bits_is_null_and_not_rounded(bool hasOlderView)
    {
        await WriteAsync([Post("large", (UInt128)ulong.MaxValue)]);
        if (hasOlderView)
        {
            await ReadAsync(MirrorOfVersion2Tests.AsItWas);
            await WriteAsync();
        }

        Assert.Equal(
            ["null|0|null"],
            await ReadAsync($"select typeof(balance), debits_posted, typeof(credits_posted) from balances where account = '{Ada}'"));
    }

    [Fact]
    public async Task A_transaction_keeps_what_its_client_wrote()
    {
        var early = new Timestamp(5);
        Assert.True(Metadata.TryCreate([new("it's", "\"Ädä\""), new("nul", "a\0b")], out var metadata, out _));
        var posted = Post("t", 1) with
        {
            Reference = Reference.Parse("'; drop table x"),
            Additions = new Additions { EffectiveAt = early },
        };

        await WriteAsync(
            new Dictionary<int, Metadata> { [0] = metadata }, [posted, Post("undo", 1) with { Reverses = Id("t") }]);

        Assert.Equal(
            [$"t|'; drop table x|{early}||\"Ädä\"|a\uFFFDb", $"undo||{Now}|t||"],
            await ReadAsync("""
                select id, reference, effective_at, reverses, metadata ->> 'it''s', metadata ->> 'nul' from transactions order by position
                """));
    }

    [Fact]
    public async Task Blocks_that_do_not_follow_are_refused()
    {
        var none = new MirroredShard(0, 0, 0, Hash256.Zero);
        var (first, second) = (BlockOf([Post("a", 1)], null), BlockOf([Post("b", 1)], null));
        var one = new MirrorBatch().Add(none, first);

        Assert.Equal(1ul, one.Entries);
        Assert.Throws<CliException>(() => new MirrorBatch().Add(one, second));

        // Two mirrors read the same block: the second one to write it finds it written.
        await using var database = await OpenAsync();
        var batch = new MirrorBatch();
        batch.Add(none, first);
        await database.WriteAsync(Mirrored, batch, default);
        await Assert.ThrowsAsync<CliException>(() => database.WriteAsync(Mirrored, batch, default));
        Assert.Equal(["a"], await ReadAsync("select id from transactions"));
    }

    private static TransactionId Id(string id) => TransactionId.Parse(id);

    private static TransferList Moves(UInt128 amount) => new([new Transfer(Cash, Ada, new Amount(amount))]);

    private static TransactionPosted Post(string id, UInt128 amount) => new(Now, Id(id), Moves(amount), default, null, null);

    private static TransactionReserved Reserve(string id, UInt128 amount) => new(Now, Id(id), Moves(amount), default, null, null);

    private static Block BlockOf(Entry[] entries, IReadOnlyDictionary<int, Metadata>? metadata, Block? before = null)
    {
        var header = new BlockHeader(
            new ShardKey(Bank, 0), (before?.Header.Height ?? 0) + 1, before?.Header.Hash() ?? Hash256.Zero,
            (before?.Header.TreeSize ?? 0) + (ulong)entries.Length, Hash256.Zero, Hash256.Zero, Now, UInt128.One);
        return new Block(
            header, [.. entries.Select(entry => (ReadOnlyMemory<byte>)EntryCodec.Encode(entry))], entries,
            [.. (metadata ?? new Dictionary<int, Metadata>()).Select(pair => new Attachment(pair.Key, default, pair.Value))]);
    }

    private Task<SqliteMirror> OpenAsync() => OpenAsync(new SqliteConnection($"Data Source={File};Pooling=False"), "bank");

    private async Task<SqliteMirror> OpenAsync(SqliteConnection connection, string scope)
    {
        var database = new SqliteMirror(connection, MirrorScope.Parse(scope));
        await database.OpenAsync(default);
        await database.UpgradeAsync(default);
        await database.BeginAsync(Mirrored, shards: 1, default);
        return database;
    }

    private Task WriteAsync(params Entry[][] blocks) => WriteAsync(null, blocks);

    // Each block as a batch of its own.
    private async Task WriteAsync(IReadOnlyDictionary<int, Metadata>? metadata, params Entry[][] blocks)
    {
        await using var database = await OpenAsync();
        var (mirrored, before) = (new MirroredShard(0, 0, 0, Hash256.Zero), (Block?)null);
        foreach (var entries in blocks)
        {
            before = BlockOf(entries, metadata, before);
            var batch = new MirrorBatch();
            mirrored = batch.Add(mirrored, before);
            await database.WriteAsync(Mirrored, batch, default);
        }
    }

    private Task<IReadOnlyList<string>> ReadAsync(string sql) => MirroredTables.ReadAsync(File, sql);
}
