using System.Text.Json;
using Synod.Ledger;

namespace Synod.Client.Tests;

/// <summary>The client's models serialize to the API's own JSON, whatever serializer options a program uses.</summary>
public class JsonTests
{
    private const string Hash = "00000000000000000000000000000000000000000000000000000000000000ab";
    private const string Seen = $$"""{"shard":2,"height":17,"hash":"{{Hash}}"}""";
    private const string Time = "2026-01-31T12:00:00.000001Z";
    private const string Most = "340282366920938463463374607431768211455";
    private const string Left = """{"account":"cash","asset":"USD/2","balance":"-2500","available":"-2600"}""";
    private const string Transfers = $$"""[{"debit":"cash","credit":"a/b","amount":"{{Most}}"}]""";
    private const string Ended = $$"""{"kind":"expired","transfers":{{Transfers}},"height":6,"index":12,"timestamp":"{{Time}}"}""";
    private const string Moved = $$"""
        {"id":"t-1","transfers":{{Transfers}},"reference":"r","metadata":{"a":"b"},"reverses":"t-0","partOf":"t-9","assets":["USD/2"]}
        """;

    private const string Opened = """{"id":"a/b","asset":"JPY/0","normalSide":"debit","overdraft":"7","metadata":null}""";
    private const string Reported = """{"group":"sales:","accounts":2,"amount":"-5"}""";
    private const string Section = $$"""{"lines":[{{Reported}}],"total":"-5"}""";
    private const string Error = """{"path":"$.id","message":"This is missing."}""";
    private const string Problem =
        $$"""{"type":"urn:synod:problem:malformed-request","title":"x","status":400,"detail":"y","errors":[{{Error}}]}""";

    private const string Line = $$"""
        {"index":9,"height":4,"timestamp":"{{Time}}","kind":"pending-posted","transaction":"t-1","reference":"r",
        "debitPosted":"0","creditPosted":"{{Most}}","debitPending":"0","creditPending":"-{{Most}}","balance":"-1",
        "otherSide":["cash"],"effectiveAt":"{{Time}}"}
        """;

    private const string Head = $$"""
        {"shard":0,"height":17,"hash":"{{Hash}}","entries":4711,"root":"{{Hash}}","stateDigest":"{{Hash}}",
        "timestamp":"{{Time}}","accounts":12,"secondsAhead":0}
        """;

    private const string Height = """{"ledger":"bank","shard":0,"height":17}""";
    private const string Final =
        $$"""{"shard":0,"origin":"o/bank/0","height":17,"hash":"{{Hash}}","previous":"{{Hash}}","entries":4711,"root":"{{Hash}}"}""";

    private const string Lie = """{"says":"two votes in block 9, round 0","height":9,"evidence":"x"}""";
    private const string FaultyMember =
        $$"""{"name":"cargo","connected":true,"takesPart":true,"height":9,"lastVote":"{{Time}}","answersInMs":3,"lie":{{Lie}}}""";

    private const string Acceptor = """{"number":1,"answers":false,"reason":"z"}""";
    private const string Disk = """{"path":"/data","freeBytes":17}""";
    private const string Process =
        $$"""{"name":"server","status":"ready","reason":null,"version":"1","acceptors":[{{Acceptor}}],"disk":{{Disk}}}""";

    private const string Follower = """{"process":"b","height":4,"behind":13}""";
    private const string Shard = $$"""
        {"ledger":"bank","shard":0,"status":"ready","reason":null,"leader":"a","height":17,"timestamp":"{{Time}}","secondsAhead":-1,
        "waiting":2,"followers":[{{Follower}}]}
        """;

    private const string Version = $$$"""
        {"revision":1,"metadata":{"seen":"yes"},"metadataSalt":"AAEC","height":4,"index":9,"timestamp":"{{{Time}}}",
        "by":{"author":"5f","name":null}}
        """;

    private static readonly Dictionary<Type, string> Models = new()
    {
        [typeof(LedgerSummary)] = $$"""{"name":"bank","shards":4,"createdAt":"{{Time}}","timeZone":"Europe/Prague"}""",
        [typeof(LedgerDetails)] = $$"""
            {"name":"bank","shards":1,"createdAt":"{{Time}}","heads":[{{Head}}],
            "timeZone":"UTC","closedBefore":"{{Time}}"}
            """,
        [typeof(HeadDetails)] = Head,
        [typeof(HeadList)] = $$"""{"now":"{{Time}}","heads":[{{Height}}]}""",
        [typeof(HeadSummary)] = Height,
        [typeof(DeletionDetails)] = $$"""
            {"name":"bank","state":"deleted","by":"5f","byName":"ops","at":"{{Time}}","purgeAfter":"{{Time}}","checkpoints":[{{Final}}],
            "missingAcceptors":[3],"retiredAcceptors":["r"],"followers":["f"]}
            """,
        [typeof(FinalCheckpoint)] = Final,
        [typeof(SeenBlock)] = Seen,
        [typeof(StatedBalanceDetails)] = $$"""{"index":9,"height":4,"timestamp":"{{Time}}","balance":"-{{Most}}"}""",
        [typeof(GrantDetails)] = $$"""{"transaction":"t-1","expiresAt":"{{Time}}","left":"{{Most}}","reserved":"7"}""",
        [typeof(GrantSummary)] = $$"""
            {"account":"a/b","asset":"USD/2","transaction":"t-1","expiresAt":"{{Time}}","left":"{{Most}}","reserved":"7",
            "originalExpiresAt":"{{Time}}"}
            """,
        [typeof(GrantExpiryDetails)] = $$"""{"shard":0,"height":4,"index":9,"timestamp":"{{Time}}"}""",
        [typeof(LapseDetails)] = $$"""{"account":"a","giver":"b","asset":"USD/2","transaction":"t-1","amount":"{{Most}}"}""",
        [typeof(GrantChangeDetails)] = $$"""{"transfer":1,"kind":"lapsed","transaction":"t-1","expiresAt":"{{Time}}","amount":"7"}""",
        [typeof(AccountDetails)] = $$"""
            {"id":"customers:42","asset":"USD/2","normalSide":"debit","overdraft":"unlimited","metadata":{"name":"Ada"},
            "metadataSalt":"AAECAw==","openedAt":"{{Time}}","debitsPosted":"{{Most}}","creditsPosted":"0","debitsPending":"1",
            "creditsPending":"2","balance":"-{{Most}}","held":{"debits":"3","credits":"4"},"seen":{{Seen}},
            "available":"-340282366920938463463374607431768211461","status":"frozen","revision":2}
            """,
        [typeof(AccountList)] = $$"""{"accounts":[],"effectiveBefore":"{{Time}}","known":"0.17"}""",
        [typeof(AccountSummary)] = $$$"""
            {"id":"customers:42","asset":"USD/2","normalSide":"debit","overdraft":"unlimited","debitsPosted":"{{{Most}}}",
            "creditsPosted":"0","debitsPending":"1","creditsPending":"2","balance":"-{{{Most}}}","held":{"debits":"3","credits":"4"},
            "status":"closed","available":"-340282366920938463463374607431768211461","metadata":{"name":"Ada"}}
            """,
        [typeof(GroupBalance)] = $$"""
            {"group":"customers","asset":"USD/2","accounts":3,"debits":"{{Most}}0","credits":"0","balance":"-{{Most}}0"}
            """,
        [typeof(PeriodBalance)] = $$"""
            {"group":"sales","asset":"USD/2","accounts":3,"opening":"-{{Most}}0","debits":"1","credits":"{{Most}}0","balance":"-2",
            "closing":"-3"}
            """,
        [typeof(HistoryBalance)] = $$"""{"period":"2026-11","debits":"{{Most}}","credits":"0","balance":"-{{Most}}"}""",
        [typeof(JournalLine)] = $$"""
            {"date":"2026-01-31","effectiveAt":"{{Time}}","transaction":"t-1","account":"a/b","debit":"{{Most}}","credit":"0",
            "currency":"USD","asset":"USD/2","reference":"r","text":"a=b"}
            """,
        [typeof(EventBalance)] = """{"account":"ada","asset":"USD/2","before":"250","balance":"0","available":"-90"}""",
        [typeof(FinancialReport)] = $$"""
            {"asset":"USD/2","income":{{Section}},"expenses":{{Section}},"assets":{{Section}},"unnamedDebits":{{Section}},
            "liabilities":{{Section}},"equity":{{Section}},"earlierResults":"7","unnamedCredits":{{Section}},"result":"0",
            "debitSide":"-10","creditSide":"-8","yearEnd":["end-2026"]}
            """,
        [typeof(ReportSection)] = Section,
        [typeof(ReportLine)] = Reported,
        [typeof(HeldAmounts)] = """{"debits":"3","credits":"4"}""",
        [typeof(StatementSlice)] = $$"""
            {"account":"a/b","asset":"JPY/0","entries":[{{Line}}],"next":"9","seen":{{Seen}},"opening":"-1","debits":"{{Most}}",
            "credits":"0","closing":"-2"}
            """,
        [typeof(StatementItem)] = Line,
        [typeof(StatementKind)] = "\"committed\"",
        [typeof(TransactionDetails)] = $$"""
            {"id":"t-1","status":"voided","transfers":{{Transfers}},"reference":"2026/1","metadata":null,"metadataSalt":null,"shard":0,
            "height":4,"index":9,"timestamp":"{{Time}}","expiresAt":"{{Time}}","reverses":"t-0","reversedBy":null,
            "resolution":{{Ended}},"seen":{{Seen}},"effectiveAt":"{{Time}}","revision":2,"reversals":["t-2"],"pastOverdraft":true,
            "partOf":"t-3","assets":["USD/2"],"balances":[{{Left}}]}
            """,
        [typeof(AccountBalance)] = Left,
        [typeof(LedgerEvent)] = $$$"""
            {"specversion":"1.0","id":"0.9","source":"/v1/ledgers/bank","type":"synod.pending-posted","subject":"t-1","time":"{{{Time}}}",
            "datacontenttype":"application/json","cursor":"AAECAw","data":{"transaction":{{{Moved}}}}}
            """,
        [typeof(WebhookDetails)] = $$"""
            {"id":"orders","url":"https://shop.example/hook","prefix":"a:","kinds":["posted"],"receipts":true,"status":"dead",
            "failingSince":"{{Time}}","problem":"It answered with status 410.","next":"AAECAw","failed":2,"secret":"whsec_AAEC",
            "balances":true,"crosses":"-200"}
            """,
        [typeof(FailedEvent)] = $$"""
            {"id":"0.12","type":"synod.posted","subject":"t-1","status":"dead","failingSince":"{{Time}}",
            "problem":"It answered with status 500."}
            """,
        [typeof(KeyDetails)] =
            $$"""{"name":"shop","may":["bank/write"],"createdAt":"{{Time}}","author":"5f","secret":"synod_AAEC"}""",
        [typeof(KeyLogChange)] = $$"""
            {"change":"created","author":"5f","name":"shop","may":["read"],"rate":10,"at":"{{Time}}","by":"6e","byName":"ops",
            "importedAt":"{{Time}}","importedBy":"7d","hash":"{{Hash}}"}
            """,
        [typeof(KeyImportDetails)] = """{"imported":2,"known":1,"taken":["shop"],"revoked":["first"],"missingAcceptors":[3]}""",
        [typeof(AuthorDetails)] = """{"author":"5f","name":"shop"}""",
        [typeof(CallerDetails)] = """{"kind":"key","name":"shop","may":["bank/write"],"author":"00112233445566778899aabbccddeeff"}""",
        [typeof(ChartDetails)] = """
            {"revision":1,"complete":true,"rules":[{"accounts":"a:*","asset":"USD/2","normalSide":"debit","overdraft":"5","with":["b"]}],
            "warnings":["w"],"declaration":{"version":2,"fingerprint":"f","allowsEdits":true,"replaces":["e"]}}
            """,
        [typeof(ProviderDetails)] = """{"issuer":"https://id.example","audience":"ledger"}""",
        [typeof(MetadataHistory)] = $$"""{"versions":[{{Version}}]}""",
        [typeof(MetadataVersionDetails)] = Version,
        [typeof(ConsortiumDetails)] = $$"""{"list":"x","as":"acme","spare":1,"members":[{{FaultyMember}}]}""",
        [typeof(MemberDetails)] = FaultyMember,
        [typeof(LieDetails)] = Lie,
        [typeof(NextMembersDetails)] = """{"list":"x","agreed":["acme"],"missing":["echo"]}""",
        [typeof(ErasureDetails)] = """{"entries":2,"missingAcceptors":[3],"followers":["f"],"retiredAcceptors":["r"]}""",
        [typeof(ServiceDetails)] = $$"""
            {"status":"no-quorum","reason":"x","warnings":["y"],"processes":[{{Process}}],"shards":[{{Shard}}],
            "lastBackup":"{{Time}}","copies":{"surviveALoss":true,"verdict":"v"},"mending":["z"]}
            """,
        [typeof(NotedFollower)] = $$"""{"address":"http://copy","answers":true,"newestBlock":"{{Time}}"}""",
        [typeof(TimelineDetails)] = $$"""{"id":"7c41e0a9","began":"{{Time}}","keptEntries":[40]}""",
        [typeof(LedgerHistory)] = $$"""
            {"createdAt":"{{Time}}","timelines":[{"id":"7c41e0a9","began":"{{Time}}","keptEntries":[40]}]}
            """,
        [typeof(CopiesDetails)] = """{"surviveALoss":true,"verdict":"v"}""",
        [typeof(SleepDetails)] = """{"awake":2,"asleep":300,"overdue":1,"sweptKey":"7c41e0a9"}""",
        [typeof(ProcessDetails)] = Process,
        [typeof(AcceptorDetails)] = Acceptor,
        [typeof(DiskDetails)] = Disk,
        [typeof(ShardDetails)] = Shard,
        [typeof(FollowerDetails)] = Follower,
        [typeof(EventType)] = "\"synod.account-opened\"",
        [typeof(EventData)] = $$"""{"account":{{Opened}}}""",
        [typeof(OpenedAccount)] = Opened,
        [typeof(TransferSide)] = """{"account":"a/b","side":"debit","amount":"7","asset":"USD/2"}""",
        [typeof(MovedTransaction)] = Moved,
        [typeof(TransactionStatus)] = "\"pending\"",
        [typeof(ResolutionDetails)] = Ended,
        [typeof(Written<LedgerSummary>)] = $$$"""
            {"isNew":true,"value":{"name":"bank","shards":4,"createdAt":"{{{Time}}}","timeZone":"UTC"}}
            """,
        [typeof(ItemResult)] = $$"""{"id":"t-1","status":400,"shard":null,"height":null,"index":null,"problem":{{Problem}}}""",
        [typeof(Problem)] = Problem,
        [typeof(ProblemError)] = Error,
    };

    public static TheoryData<Type> Types => [.. Models.Keys];

    [Theory]
    [MemberData(nameof(Types))]
    public void A_model_is_written_as_the_api_writes_it_and_read_back(Type type)
    {
        var text = Models[type].ReplaceLineEndings("");
        var value = JsonSerializer.Deserialize(text, type, JsonSerializerOptions.Web);
        Assert.Equal(text, JsonSerializer.Serialize(value, type, JsonSerializerOptions.Web));

        // Without web defaults the names have another case, and nothing else differs.
        var plain = JsonSerializer.Serialize(value, type);
        Assert.Equal(text, plain, ignoreCase: true);
        Assert.Equal(text, JsonSerializer.Serialize(JsonSerializer.Deserialize(plain, type), type, JsonSerializerOptions.Web));
    }

    [Fact]
    public void Every_model_that_the_client_gives_is_tested()
    {
        // A receipt is written and not read: ReceiptTests. A list is read and not written: RequestTests.
        Type[] elsewhere = [typeof(TransactionReceipt), typeof(ApiList<>)];
        var given = new HashSet<Type>();
        foreach (var method in typeof(SynodClient).GetMethods().Where(m => m.DeclaringType == typeof(SynodClient)))
        {
            Add(method.ReturnType);
        }

        Add(typeof(FinancialReport));
        Assert.Equal(Names(Models.Keys.Select(Open)), Names(given));

        void Add(Type type)
        {
            foreach (var argument in type.GetGenericArguments())
            {
                Add(argument);
            }

            if (type.Assembly == typeof(SynodClient).Assembly && !elsewhere.Contains(Open(type)) && given.Add(Open(type)))
            {
                foreach (var property in type.GetProperties())
                {
                    Add(property.PropertyType);
                }
            }
        }

        static Type Open(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;
        static IEnumerable<string> Names(IEnumerable<Type> types) => types.Select(t => t.Name).Order(StringComparer.Ordinal);
    }

    [Fact]
    public void Values_of_the_ledger_are_text_in_a_programs_own_types_too()
    {
        var balances = new Dictionary<AccountId, Amount> { [AccountId.Parse("a/b")] = new(7) };
        var text = JsonSerializer.Serialize(balances);
        Assert.Equal("""{"a/b":"7"}""", text);
        Assert.Equal(balances, JsonSerializer.Deserialize<Dictionary<AccountId, Amount>>(text));

        var payment = Samples.Payment with { Reference = Reference.Parse("r") };
        Assert.Equal(
            """
            {"id":"t-1","transfers":[{"debit":"cash","credit":"customers:42","amount":"2500"}],"pending":null,"metadata":{},
            "reference":"r","effectiveAt":null,"pastOverdraft":false,"formulas":null}
            """.ReplaceLineEndings(""),
            JsonSerializer.Serialize(payment, JsonSerializerOptions.Web));
    }

    [Theory]
    [InlineData("7")]
    [InlineData("null")]
    [InlineData("\"-7\"")]
    [InlineData("\"07\"")]
    [InlineData("{\"value\":7}")]
    public void Nothing_but_an_amounts_text_is_read_as_an_amount(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Amount>(json));

    [Theory]
    [InlineData("1")]
    [InlineData("\"left\"")]
    public void Nothing_but_a_sides_word_is_read_as_a_side(string json) =>
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<NormalSide>(json));
}
