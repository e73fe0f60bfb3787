using System.Numerics;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Synod.Gateway;

/// <summary>Reads a query string. Unknown parameters are refused: a misspelt <c>consistency</c> must not be ignored.</summary>
internal sealed class QueryInput
{
    private const int DefaultLimit = 100;
    private const string MetadataPrefix = "metadata.";
    private const string CursorRule =
        "A cursor must be the value of 'next' from the previous page, with the same ledger and the same filters";

    private readonly IQueryCollection _query;
    private readonly InputErrors _errors;
    private readonly HttpContext _http;

    public QueryInput(HttpContext httpContext, InputErrors errors, IReadOnlyList<QueryDoc> known)
    {
        // Skips the parser, which costs as much for an empty query as for a real one.
        _query = httpContext.Request.QueryString.HasValue ? httpContext.Request.Query : QueryCollection.Empty;
        _errors = errors;
        _http = httpContext;
        foreach (var (name, values) in _query)
        {
            if (known.FirstOrDefault(doc => doc.Is(name)) is not { } doc)
            {
                var names = known.Count == 0 ? "none" : string.Join(", ", known.Select(d => d.Name));
                errors.AddAt("query", $"Unknown query parameter {InvalidText.Quote(name)}. This route takes {names}.");
            }
            else if (values.Count > 1 && doc.MaxTimes is null)
            {
                errors.AddAt("query." + name, $"Give the query parameter {InvalidText.Quote(name)} only once.");
            }
        }
    }

    /// <summary>See <see cref="GatewayOptions.IsFollower"/>.</summary>
    public bool IsFollower { get; init; }

    /// <summary>True if the query asks for a list of accounts, and not for some by their ids.</summary>
    public bool ListsAccounts => !_query.Keys.Any(name => name is "id" or "effectiveBefore" or "known");

    /// <summary>The parameter <c>known</c> as it was given; null for none.</summary>
    public string? KnownAsGiven => One("known");

    public ReadConsistency Consistency() => One("consistency") switch
    {
        null when IsFollower => ReadConsistency.Local,
        "strong" when IsFollower => throw Shard.OnlyFollows,
        null or "strong" => ReadConsistency.Strong,
        "local" => ReadConsistency.Local,
        _ => Wrong<ReadConsistency>("consistency", "'consistency' must be strong or local"),
    };

    public ReceiptOf ReceiptOf() => One("of") switch
    {
        null or "latest" => Runtime.ReceiptOf.Latest,
        "creation" => Runtime.ReceiptOf.Creation,
        "metadata" => Runtime.ReceiptOf.Metadata,
        _ => Wrong<ReceiptOf>("of", "'of' must be latest, creation or metadata"),
    };

    public bool IsWitnessed() => Flag(QueryDoc.Witnessed.Name) ?? false;

    public bool IsForced() => Flag(QueryDoc.Force.Name) ?? false;

    /// <summary>Which ledgers are to be listed.</summary>
    public ListLedgers Ledgers()
    {
        var (after, limit) = LedgerPage();
        var unlessNamed = Flag(QueryDoc.Deleted.Name) == true ? ListLedgers.AllStates : null;
        LedgerState[] named = [.. _query[QueryDoc.States.Name].Select(StateOf)];
        return new ListLedgers(limit, after, One("prefix") ?? "", One("search") ?? "", named.Length > 0 ? named : unlessNamed);

        LedgerState StateOf(string? text) => Array.FindAll(ListLedgers.AllStates, state => WireNames.Of(state) == text) is [var found]
            ? found
            : Wrong<LedgerState>(QueryDoc.States.Name, $"A state must be one of {string.Join(", ", QueryDoc.States.Choices!)}");
    }

    /// <summary>The name after which a page of ledgers begins, and its size.</summary>
    public (LedgerName? After, int Limit) LedgerPage() => (
        Read<LedgerName>(
            "cursor", LedgerName.TryParse, "A cursor must be the value of 'next' from the previous page"), Limit(Array.MaxLength));

    /// <summary>The name of a ledger; null if it is not there.</summary>
    public LedgerName? NameOfLedger(string name) =>
        Read<LedgerName>(name, LedgerName.TryParse, "The value must be the name of a ledger");

    /// <summary>The entry with which a proven statement begins; 0 for the account's opening.</summary>
    public ulong From() => Read<ulong>("from", PathInput.TryParseWhole, "'from' must be the index of an entry") ?? 0;

    /// <summary>A whole number; null if it is not there.</summary>
    public ulong? Whole(string name) => Read<ulong>(name, PathInput.TryParseWhole, "The value must be a whole number");

    /// <summary>The order of a list.</summary>
    /// <param name="orders">The orders that the list supports, from <see cref="ListOrders"/>.</param>
    /// <param name="hasDates">True if the query filters by effective dates, which implies their order.</param>
    public string Order(IReadOnlyList<string> orders, bool hasDates) => One("order") switch
    {
        null => hasDates ? ListOrders.NewestDateFirst : ListOrders.NewestFirst,
        not ListOrders.NewestDateFirst when hasDates =>
            Wrong<string>("order", "With a filter by effective dates, the order must be 'effective'") ?? ListOrders.NewestDateFirst,
        { } text when orders.Contains(text) => text,
        _ => Wrong<string>("order", $"The order must be {string.Join(" or ", orders)}") ?? ListOrders.NewestFirst,
    };

    /// <summary>True if the steps of a history are months, false for days.</summary>
    public bool IsByMonth() => One("by") switch
    {
        null or "day" => false,
        "month" => true,
        _ => Wrong<bool>("by", "'by' must be day or month"),
    };

    /// <summary>A parameter that is the name of a key; null if it is not there.</summary>
    public string? KeyName(string name) =>
        One(name) is { } text && !AccessKey.IsName(text) ? Wrong<string>(name, AccessKey.NameRule[..^1]) : One(name);

    /// <summary>The filters of keys.</summary>
    public (LedgerName? Ledger, string? Search) Keys() =>
        (Read<LedgerName>("ledger", LedgerName.TryParse, LedgerName.Rule.TrimEnd('.')), One("search"));

    public int Limit(int fallback = DefaultLimit) => One("limit") switch
    {
        null => fallback,
        { } text when PathInput.TryParseWhole(text, out var limit) && limit is >= 1 and <= ReadStatement.MaxLimit => (int)limit,
        _ => Wrong<int>("limit", $"The limit must be a whole number from 1 to {ReadStatement.MaxLimit}"),
    };

    /// <summary>The past point as of which accounts are read; null for now.</summary>
    public Past? Past(LedgerName ledger, LedgerDates dates)
    {
        var before = EffectiveBefore(dates);
        var known = Known(ledger);
        if (before is null && known.Count > 0)
        {
            _errors.AddAt("query.known", "'known' also needs effectiveBefore.");
        }

        return before is { } date ? new Past(date, known) : null;
    }

    /// <summary>The date before which postings must be effective to count; null for no limit.</summary>
    public Timestamp? EffectiveBefore(LedgerDates dates) => Date("effectiveBefore", dates);

    /// <summary>The effective dates that are asked for.</summary>
    public DateRange EffectiveDates(LedgerDates dates)
    {
        if (Read<DateRange>("period", dates.TryParsePeriod, FieldRules.Period) is { } period)
        {
            if ((One("effectiveFrom") ?? One("effectiveBefore")) is not null)
            {
                _errors.AddAt("query.period", "Give either a period, or effectiveFrom and effectiveBefore, but not both.");
            }

            return period;
        }

        var range = new DateRange(Date("effectiveFrom", dates), EffectiveBefore(dates));
        if (range.From >= range.Before)
        {
            _errors.AddAt("query.effectiveFrom", "effectiveFrom must be earlier than effectiveBefore.");
        }

        return range;
    }

    /// <summary>The accounts that are asked for, in their order.</summary>
    public IReadOnlyList<AccountId> Accounts()
    {
        var texts = _query["id"];
        if (texts.Count is 0 or > ReadAccounts.MaxIds)
        {
            _errors.AddAt(
                "query.id",
                $"Give between 1 and {ReadAccounts.MaxIds} account ids. To list accounts, leave out id, effectiveBefore and known.");
            return [];
        }

        if (_query.Keys.Any(name => name is "prefix" or "match" or "search" or "text" or "asset" or "limit" or "cursor" || IsPair(name)))
        {
            _errors.AddAt("query.id", "Give either account ids or the filters of a list, not both.");
        }

        return [.. texts.Select(text =>
            AccountId.TryParse(text, out var id) ? id : Wrong<AccountId>("id", FieldRules.AccountId))];
    }

    /// <summary>The time that is asked about; null for now.</summary>
    public Timestamp? Time(string name) => ReadTime(name, FieldRules.TryParseTime, "A time must be in RFC 3339, like 2026-01-31T12:00:00Z");

    public AsOf? At()
    {
        if (One("at") is not { } text)
        {
            return null;
        }

        if (PathInput.TryParseWhole(text, out var height) && height > 0)
        {
            return new AsOf(height, null);
        }

        if (FieldRules.TryParseTime(WithPlus(text), out var time))
        {
            return new AsOf(null, time);
        }

        _errors.AddAt("query.at", "'at' must be a block height of 1 or more, or an RFC 3339 time like 2026-01-31T12:00:00Z.");
        return null;
    }

    /// <summary>The prefix of the accounts' ids; empty for all.</summary>
    public string Prefix()
    {
        var prefix = One("prefix") ?? "";
        return prefix.Length == 0 || AccountId.TryParse(prefix, out _)
            ? prefix
            : Wrong<string>(
                "prefix", "A prefix must be the beginning of an account id, up to 128 characters (A-Z a-z 0-9 : _ - . /)") ?? "";
    }

    /// <summary>The pattern that the ids of accounts fit; null for any.</summary>
    public string? Match() => One("match") switch
    {
        null or "" => null,
        { } text when IdPattern.IsValid(text) => text,
        _ => Wrong<string>("match", IdPattern.Rule),
    };

    /// <summary>The text that the ids of accounts contain; empty for any.</summary>
    public string Search() => One("search") switch
    {
        null or "" => "",
        { } text when AccountId.TryParse(text, out _) => text,
        _ => Wrong<string>("search", FieldRules.Search) ?? "",
    };

    /// <summary>The asset that is asked for; null for any.</summary>
    public Asset? Asset() => Read<Asset>("asset", Ledger.Asset.TryParse, FieldRules.Asset);

    /// <summary>The place after which the page begins; null for the first page.</summary>
    /// <param name="decode">One of the methods of <see cref="CursorContent"/>.</param>
    public T? After<T>(ListCursor cursor, Func<byte[], T?> decode)
        where T : struct => One("cursor") is { } text ? cursor.Read(text, decode) ?? Wrong<T?>("cursor", CursorRule) : null;

    /// <summary>Where the page of a statement begins; null for the first page.</summary>
    public StatementPosition? Place(StatementCursor cursor) => Read<StatementPosition>("cursor", cursor.TryRead, CursorRule);

    /// <summary>Which accounts are to be listed.</summary>
    public AccountFilter ListedAccounts() => new(Prefix(), Asset()) { Search = Search(), Text = Text("text"), Metadata = Metadata() };

    /// <summary>The least share of a debit limit that listed accounts have used; null for any account.</summary>
    public int? LimitUsedPercent() => One(QueryDoc.LimitUsedPercent.Name) switch
    {
        null => null,
        { } text when PathInput.TryParseWhole(text, out var percent) && percent <= 100 => (int)percent,
        _ => Wrong<int?>(QueryDoc.LimitUsedPercent.Name, FieldRules.LimitUsedPercent),
    };

    /// <summary>Which grants are to be listed.</summary>
    public GrantFilter Grants(LedgerDates dates)
    {
        var filter = new GrantFilter(Prefix(), Asset(), Date("expiresFrom", dates), Date("expiresBefore", dates));
        if (filter.ExpiresFrom >= filter.ExpiresBefore)
        {
            _errors.AddAt("query.expiresFrom", "expiresFrom must be earlier than expiresBefore.");
        }

        return filter;
    }

    /// <summary>The pending transaction whose captures are asked for; null for any transaction.</summary>
    public TransactionId? PartOf() => Read<TransactionId>("partOf", TransactionId.TryParse, FieldRules.TransactionId);

    /// <summary>True if the filters of transactions apply to the posted amounts.</summary>
    public bool PostedAmounts() => Flag("postedAmounts") ?? true;

    /// <summary>Which events are asked for.</summary>
    public EventFilter Events() => new EventFilter(Prefix(), Kinds())
        .WithBalances(Flag("balances") ?? false, Read<BigInteger>("crosses", FieldRules.TryParseCrosses, FieldRules.Crosses));

    /// <summary>Which accounts are to be added up.</summary>
    public SumFilter Sums(LedgerDates dates)
    {
        var range = EffectiveDates(dates);
        var filter = new SumFilter(Prefix(), Group(), Time("at"), range.Before)
        {
            EffectiveFrom = range.From,
            Under = Under(),
            MostSums = SumAccounts.MaxSums,
        };
        if (filter.At is not null && range != default)
        {
            _errors.AddAt("query.at", "Give either a recording time ('at') or an effective date, not both.");
        }

        return filter;
    }

    /// <summary>Which transactions are asked for.</summary>
    public TransactionFilter Transactions(LedgerDates dates)
    {
        var range = EffectiveDates(dates);
        var filter = new TransactionFilter
        {
            Ids = TransactionIds(),
            Search = Text("search"),
            Reference = Reference("reference"),
            OriginalReference = Reference("originalReference"),
            Metadata = Metadata(),
            Authors = Authors(),
            Without = Without(),
            Status = Status(),
            Reversed = Flag("reversed"),
            Account = Account(),
            Asset = Asset(),
            MinAmount = Amount("minAmount"),
            MaxAmount = Amount("maxAmount"),
            Sum = Amount("sum"),
            Dates = Order(ListOrders.OfTransactions, range != default) == ListOrders.NewestDateFirst ? range : null,
        };
        if (filter.MinAmount > filter.MaxAmount)
        {
            _errors.AddAt("query.minAmount", "The minimum amount must not be above the maximum amount.");
        }

        if (filter is { Sum: not null, Asset: null })
        {
            _errors.AddAt("query.sum", "A filter by sum also needs an asset.");
        }

        return filter;
    }

    /// <summary>The cursors of a list, which are good for these filters only.</summary>
    public ListCursor CursorsOf(LedgerName ledger, LedgerStamp stamp, string list) => new(ledger, string.Join('\n', _query
        .Where(pair => pair.Key is not ("cursor" or "limit" or "consistency") && pair.Value.ToString().Length > 0)
        .OrderBy(pair => pair.Key, StringComparer.Ordinal)
        .Select(pair => $"{pair.Key}={pair.Value}")
        .Prepend(list)), TimelineOf(ledger), stamp);

    /// <summary>The cursors of an account's statement.</summary>
    public StatementCursor CursorsOf(LedgerName ledger, LedgerStamp stamp, AccountId account, string order) =>
        new(ledger, account, order, TimelineOf(ledger), stamp);

    /// <summary>The kinds of events that are asked for.</summary>
    public EventKinds Kinds()
    {
        var kinds = EventKinds.None;
        foreach (var text in _query["kind"])
        {
            var kind = WireNames.EventKindOf(text);
            kinds |= kind != EventKinds.None
                ? kind
                : Wrong<EventKinds>("kind", $"A kind must be one of {string.Join(", ", WireNames.EventNames.Select(known => known.Name))}");
        }

        return kinds == EventKinds.None ? EventKinds.All : kinds;
    }

    /// <summary>For each shard, the position of the first event: empty for the beginning, null for now.</summary>
    public IReadOnlyList<ulong>? FirstEvent(ListCursor cursor, HttpRequest request)
    {
        // A browser that reconnects repeats the address, and sends its position in this header.
        var (text, path) = request.Headers["Last-Event-ID"] is [{ Length: > 0 } last]
            ? (last, "header.Last-Event-ID")
            : (One("after"), "query.after");
        if (text is null or "start" or "now")
        {
            return text is "now" ? null : [];
        }

        if (cursor.ReadPositions(text) is { } positions)
        {
            return positions;
        }

        _errors.AddAt(path, "Give the cursor of an event of this ledger, 'start' or 'now'.");
        return [];
    }

    /// <summary>How long to wait for the first event.</summary>
    public TimeSpan Wait() => One("wait") switch
    {
        null => TimeSpan.FromSeconds(15),
        { } text when PathInput.TryParseWhole(text, out var seconds) && seconds <= 60 => TimeSpan.FromSeconds(seconds),
        _ => Wrong<TimeSpan>("wait", "'wait' must be a whole number of seconds from 0 to 60"),
    };

    private Proofs.Timeline TimelineOf(LedgerName ledger) =>
        _http.RequestServices.GetRequiredService<ILedgerService>().Facts.TimelineOf(ledger);

    private IReadOnlyList<ShardCut> Known(LedgerName ledger)
    {
        if (One("known") is not { } text)
        {
            return [];
        }

        if (KnownText.Find(ledger, text) is { } known)
        {
            return known;
        }

        _errors.AddAt("query.known", "Pass the value of 'known' from an earlier response about this ledger.");
        return [];
    }

    private Timestamp? Date(string name, LedgerDates dates) => ReadTime(
        name, dates.TryParse, "A date must be from 1970 on, like 2026-02-01T00:00:00Z (RFC 3339), 2026-02-01, 2026-02, 2026-Q1 or 2026");

    private Timestamp? ReadTime(string name, TextParser<Timestamp> parser, string rule) =>
        One(name) is not { } text ? null : parser(WithPlus(text), out var time) ? time : Wrong<Timestamp>(name, rule);

    // The + of an offset arrives as a space, unless the client has written it as %2B.
    private static string WithPlus(string time) => time is [.., ' ', _, _, ':', _, _] ? $"{time[..^6]}+{time[^5..]}" : time;

    private int Group() => One("group") switch
    {
        null => 0,
        WireNames.EachAccount => SumAccounts.MaxParts,
        { } text when PathInput.TryParseWhole(text, out var parts) && parts is >= 1 and <= SumAccounts.MaxParts => (int)parts,
        _ => Wrong<int>("group", $"'group' must be {WireNames.EachAccount}, or a number of id parts from 1 to {SumAccounts.MaxParts}"),
    };

    private ValueList<string>? Under() => _query["under"] switch
    {
        { Count: 0 } => null,
        var texts when SumAccounts.AreBeginnings(texts) => new([.. texts.OfType<string>()]),
        _ => Wrong<ValueList<string>>("under", FieldRules.Under),
    };

    private ValueList<TransactionId>? TransactionIds() => _query["id"] switch
    {
        { Count: 0 } => null,
        { Count: > TransactionFilter.MaxIds } => Wrong<ValueList<TransactionId>>("id", FieldRules.TransactionIds),
        var texts => new([.. texts.Select(text =>
            TransactionId.TryParse(text, out var id) ? id : Wrong<TransactionId>("id", FieldRules.TransactionId))]),
    };

    private string Text(string name) => One(name) switch
    {
        { Length: > TransactionFilter.MaxSearch } => Wrong<string>(name, FieldRules.Text) ?? "",
        var text => text ?? "",
    };

    private Reference Reference(string name) => One(name) switch
    {
        null => default,
        { Length: > 0 } text when Ledger.Reference.TryParse(text, out var reference) => reference,
        _ => Wrong<Reference>(name, FieldRules.Reference + ", and not empty"),
    };

    private bool? Flag(string name) => One(name) switch
    {
        null => null,
        "true" => true,
        "false" => false,
        _ => Wrong<bool?>(name, "The value must be true or false"),
    };

    private static bool IsPair(string name) => name.StartsWith(MetadataPrefix, StringComparison.Ordinal);

    private Metadata Metadata()
    {
        var pairs = _query.Keys.Where(IsPair)
            .Select(name => KeyValuePair.Create(name[MetadataPrefix.Length..], One(name)!));
        if (Ledger.Metadata.TryCreate(pairs, out var metadata, out var problem))
        {
            return metadata;
        }

        _errors.AddAt("query.metadata", problem);
        return Ledger.Metadata.None;
    }

    // One text may be an author id, the name of keys and the id of a user, and all of these match.
    private ValueList<AuthorId>? Authors()
    {
        if (One("author") is not { } text)
        {
            return null;
        }

        if (!FieldRules.IsAuthor(text))
        {
            return Wrong<ValueList<AuthorId>>("author", FieldRules.Author);
        }

        var access = _http.RequestServices.GetRequiredService<AccessControl>();
        var named = AccessKeys.AuthorsOf(text, access.Keys);
        if (IsFollower)
        {
            return named.Count > 0 ? named : Wrong<ValueList<AuthorId>>("author", FieldRules.AuthorOnReplica);
        }

        return new ValueList<AuthorId>([.. named, .. access.AuthorsOfSubject(text)]);
    }

    private ValueList<string> Without()
    {
        var keys = new ValueList<string>([.. _query["without"].Select(key => key ?? "")]);
        if (Ledger.Metadata.ProblemOfKeys(keys) is { } problem)
        {
            _errors.AddAt("query.without", problem);
        }

        return keys;
    }

    private TransactionStatus? Status() => One("status") switch
    {
        null => null,
        "posted" => TransactionStatus.Posted,
        "pending" => TransactionStatus.Pending,
        "voided" => TransactionStatus.Voided,
        "expired" => TransactionStatus.Expired,
        _ => Wrong<TransactionStatus>("status", "A status must be posted, pending, voided or expired"),
    };

    private AccountId? Account() => Read<AccountId>("account", AccountId.TryParse, FieldRules.AccountId);

    private Amount? Amount(string name) => Read<Amount>(
        name, Ledger.Amount.TryParse, "An amount must be in minor units (2500 for 25.00, no sign or leading zeros, below 2^128)");

    private string? One(string name) => _query.TryGetValue(name, out var values) && values.Count > 0 ? values[0] ?? "" : null;

    /// <summary>A parameter's value; null if it is not there, and the default, with an error, if it breaks the rule.</summary>
    private T? Read<T>(string name, TextParser<T> parser, string rule)
        where T : struct => One(name) is not { } text ? null : parser(text, out var value) ? value : Wrong<T>(name, rule);

    private T? Wrong<T>(string name, string rule)
    {
        _errors.AddAt("query." + name, _query[name] is [var text] ? FieldRules.Broken(rule, text) : rule + ".");
        return default;
    }
}
