namespace Synod.Server.Tests;

/// <summary>A valid write. Its JSON has single quotes, and the placeholders of <see cref="SampleLedger"/>.</summary>
/// <param name="Operation">The operation's id in the OpenAPI document.</param>
/// <param name="Id">The value of the path's <c>{id}</c>.</param>
internal sealed record WriteSample(string Operation, string Body, string Id = "")
{
    /// <summary>True if it succeeds only in a consortium. Elsewhere, only the reading of its fields can be tested.</summary>
    public bool NeedsMembers { get; init; }
}

/// <summary>Requests that together have every field of every write, and the ledger that they are sent to.</summary>
internal static class WriteSamples
{
    /// <summary>The transactions "order" and "job" are pending, and "gift" has given grants to two accounts.</summary>
    public const string Books = """
        {'atomic': true, 'items': [
          {'open': {'id': 'bank', 'asset': 'EUR/2', 'overdraft': 'unlimited'}}, {'open': {'id': 'ada', 'asset': 'EUR/2'}},
          {'open': {'id': 'bob', 'asset': 'EUR/2', 'metadata': {'name': 'Bob'}}}, {'open': {'id': 'sales', 'asset': 'EUR/2'}},
          {'submit': {'id': 'top-up', 'effectiveAt': '2024-06',
                      'transfers': [{'debit': 'bank', 'credit': 'ada', 'amount': '10000'}]}},
          {'submit': {'id': 'order', 'pending': {}, 'transfers': [{'debit': 'ada', 'credit': 'sales', 'amount': '600'}]}},
          {'submit': {'id': 'job', 'pending': {}, 'total': '600',
                      'transfers': [{'debit': 'bob', 'credit': 'sales'}, {'debit': 'ada', 'credit': 'sales'}]}},
          {'submit': {'id': 'gift', 'transfers': [{'debit': 'bank', 'credit': 'ada', 'amount': '100', 'expiresAt': '2099'},
                                                  {'debit': 'bank', 'credit': 'bob', 'amount': '100', 'expiresAt': '2099'}]}}]}
        """;

    public const string Limit = "{'per': 'month', 'amount': '9000', 'startDay': 2, 'warnAtPercent': 80, 'capsIncoming': true}";

    private const string Pay = "'transfers': [{'debit': 'ada', 'credit': 'sales', 'amount': '50'}]";
    private const string TopUp = "'transfers': [{'debit': 'bank', 'credit': 'ada', 'amount': '10050'}]";
    private const string Flags = "'metadata': {'k': 'v'}, 'pastOverdraft': true, 'pastFreeze': true, 'pastLimits': true";
    private const string Thresholds = "'debitLimits': [{'per': 'day', 'amount': '9000', 'warnAtPercents': [50, 80]}]";

    private const string Notes = $"'reference': 'R', {Flags}";
    private const string Author = "aaaaaaaaaaaaaaaaaaaaaaaa#";

    private static readonly (string Kind, WriteSample Sample)[] Items =
    [
        ("open", new("OpenAccounts", "{'id': 'eve', 'asset': 'EUR/2', 'normalSide': 'debit', 'overdraft': '5', 'metadata': {'k': 'v'}}")),
        ("open", new("OpenAccounts", $"{{'id': 'eve', 'asset': 'EUR/2', 'debitLimits': [{Limit}]}}")),
        ("open", new("OpenAccounts", $"{{'id': 'eve', 'asset': 'EUR/2', {Thresholds}}}")),
        ("submit", Submit($"{Pay}, {Notes}, 'effectiveAt': '2025', 'bounds': [{{'account': 'ada', 'atLeast': '1', 'atMost': '99999'}}]")),
        ("submit", Submit($"{Pay}, 'pending': {{'timeout': 600}}, 'replaces': 'order', 'ifRemaining': ['600']")),
        ("submit", Submit($"{Pay}, 'pending': {{'postAt': '2099'}}, 'replaces': 'order'")),
        ("submit", Submit("'transfers': [{'debit': 'bank', 'credit': 'ada', 'amount': '50', 'expiresAt': '2099'}], 'settlesDebt': true")),
        ("submit", Submit("'transfers': [{'debit': 'ada', 'credit': 'sales', 'amount': {'share': '1/2', 'of': 'bob', 'atMost': '40'}}]")),
        ("submit", Submit("'total': '50', 'transfers': [{'debit': 'bob', 'credit': 'sales'}, {'debit': 'ada', 'credit': 'sales'}]")),
        ("post", new("PostTransaction", "{'id': 'part', 'amounts': ['50'], 'effectiveAt': '2025'}", "order")),
        ("post", new("PostTransaction", "{'amounts': ['50']}", "order")),
        ("post", new("PostTransaction", "{'total': '50'}", "job")),
        ("reverse", new("ReverseTransaction", $"{{'id': 'back', 'amounts': ['50'], {Notes}, 'effectiveAt': '2025'}}", "top-up")),
        ("reverse", new("ReverseTransaction", "{'id': 'back', 'amounts': ['50'], 'pending': {'timeout': 600}}", "top-up")),
    ];

    public static IReadOnlyList<WriteSample> All { get; } =
    [
        .. Items.Select(item => item.Sample),
        .. Items.Select(item => InBatch(item.Kind, item.Sample)),
        new("SubmitBatch", "{'items': [{'void': {'transaction': 'order'}}], 'atomic': true}"),
        new("SubmitBatch", $"{{'items': [{{'submit': {{'id': 't', {Pay}}}}}], 'preview': true}}"),
        new("SettleTransaction", "{'price': '700', 'workIsDone': true, 'effectiveAt': '2025'}", "order"),
        new("SettleTransaction", "{'price': '700', 'reference': 'R', 'metadata': {'k': 'v'}}", "order"),
        new("SettleTransaction", "{'amounts': ['50']}", "order"),
        new("CorrectTransaction", $"{{{TopUp}, 'revision': 0, 'effectiveAt': '2025', {Flags}}}", "top-up"),
        new("CorrectTransaction", $"{{{TopUp}, 'preview': true}}", "top-up"),
        new("CreateLedger", "{'shards': 2, 'together': 1, 'timeZone': 'Europe/Prague'}"),
        new("CreateLedger", "{'members': 'list', 'as': 'ada', 'trust': 'keys'}") { NeedsMembers = true },
        new("ChangeMembers", "{'members': 'list', 'afterStop': true}") { NeedsMembers = true },
        new("CloseBooks", "{'before': '2024'}"),
        new("ChangeAccount", $"{{'overdraft': '5', 'status': 'frozen', 'metadata': {{'k': 'v'}}, 'debitLimits': [{Limit}]}}", "bob"),
        new("ChangeAccount", "{'revision': 1, 'thisPeriod': {'per': 'month', 'resetsAt': '~', 'extra': '5', 'reset': true}}", "sales"),
        new("ChangeAccount", $"{{'overdraft': '5', {Thresholds}}}", "bob"),
        new("SetChart", $"{{'rules': [{{'accounts': '*', 'asset': 'EUR/2', {Thresholds}}}]}}"),
        new("ChangeAccount", "{'overdraft': '5', 'removeLimits': ['month']}", "sales"),
        new("ChangeTransactionMetadata", "{'metadata': {'k': 'v'}, 'revision': 0}", "top-up"),
        new("SetChart", $$"""
            {'revision': 0, 'rules': [{'accounts': 'c:*', 'asset': 'EUR/2', 'normalSide': 'credit', 'overdraft': '5', 'with': ['bank'],
                                       'debitLimits': [{{Limit}}]}]}
            """),
        new("SetChart", """
            {'rules': [{'accounts': '*'}],
             'declare': {'version': 1, 'fingerprint': 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa', 'allowsEdits': true,
                         'replaces': ['bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb']}}
            """),
        new("SetChart", "{'rules': [{'accounts': '*'}], 'release': true}"),
        new("ChangeGrant", "{'expiresAt': 'now', 'account': 'bob'}", "gift"),
        new("CreateWebhook", "{'url': '@', 'prefix': 'x', 'kinds': ['posted'], 'receipts': true, 'balances': true, 'crosses': '5'}", "new"),
        new("ChangeWebhook", "{'url': '@/other'}", "hook"),
        new("ReplayWebhook", "{'after': 'start'}", "hook"),
        new("CreateKey", "{'may': ['read'], 'rate': 5, 'expiresAt': '2099-01-01T00:00:00Z'}"),
        new("ImportKeys", $$"""
            {'changes': [{'change': 'created', 'author': '{{Author}}', 'name': 'old#', 'hash': '{{Author}}{{Author}}', 'may': ['read'],
                          'rate': 5, 'at': '2025-01-01T00:00:00Z', 'by': 'machine', 'expiresAt': '2099-01-01T00:00:00Z'}]}
            """),
    ];

    private static WriteSample Submit(string fields) => new("SubmitTransactions", $"{{'id': 't', {fields}}}");

    private static WriteSample InBatch(string kind, WriteSample single)
    {
        var item = single.Id == "" ? single.Body : $"{{'transaction': '{single.Id}', {single.Body[1..]}";
        return new("SubmitBatch", $"{{'items': [{{'{kind}': {item}}}]}}");
    }
}
