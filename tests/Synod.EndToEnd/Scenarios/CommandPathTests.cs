using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Synod.Client;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Scenarios;

/// <summary>Every property of every command, found by reflection, arrives as it was sent.</summary>
/// <remarks>A test cannot read the commands in a consortium's order. The scenarios cover that path with every property.</remarks>
public sealed class CommandPathTests(RecordedApplication application) : IClassFixture<RecordedApplication>
{
    // Ledgers make these commands and set these properties for their shards. No client does.
    private static readonly string[] OfTheLedger =
    [
        "ChangeSetting.", "SetChart.", "StateBalance.", "StateClosedBalance.", "CreateLedger.Members", "ReverseTransaction.IsRest",
        "SubmitTransaction.CheckedLegs", "ChangeLedgerState.", "CreateLedger.MarksEventIds", "PostPending.IfRemaining",
        "VoidPending.IfRemaining",
    ];

    private static readonly LedgerName Ledger = LedgerName.Parse("paths");
    private static readonly TransactionId Id = TransactionId.Parse("t");
    private static readonly AccountId Ada = AccountId.Parse("ada");
    private static readonly Transfer Transfer = new(AccountId.Parse("cash"), Ada, new Amount(7));
    private static readonly Asset Yen = Asset.Parse("JPY/0");
    private static readonly Metadata Memo = Metadata.TryCreate([new("memo", "ü")], out var memo, out _) ? memo : Metadata.None;
    private static readonly EntryReference Decision = new(9, Hash256.Of("d"u8));

    // For each type of property, a value that differs from the default.
    private static readonly object[] Values =
    [
        true, 1, 9UL, "Europe/Prague", LedgerName.Parse("other"), TransactionId.Parse("a/b"), AccountId.Parse("c:d"), Yen, Memo, Decision,
        NormalSide.Debit, AccountStatus.Frozen, Overdraft.Unlimited, new PendingTerms(60), Reference.Parse("ö"), Hash256.Of("h"u8),
        new Timestamp(1_769_860_800_123_456), new[] { Transfer, Transfer }, new TransferList([Transfer]), new[] { new Amount(3) },
        new ValueList<Amount>([new(3)]), new ValueList<Asset>([Yen]), new ValueList<string>(["old"]), new ValueList<ulong>([9]),
        new ValueList<Formula>([new(0, 4, 3, Ada, new Amount(5))]), new CapturedPart(Id, IsLast: true), new VoidPending(Id),
        new Agreement(2, new ValueList<Asset>([Yen]), new ValueList<LegVote>([new(3, Decision)])),
        new Amount(8), new Bound[] { new(Ada, new Amount(1), new Amount(9)) }, Chart.Create(3, [new("a:*") { Asset = Yen, With = ["b"] }])!,
        LedgerState.Deleted, new AuthorId(5), TimeSpan.FromDays(2), new ValueList<TransferExpiry>([new(0, new(4_000_000_000_000_000))]),
        new ValueList<ShardEnd>([new("p/other/0", new(new(LedgerName.Parse("other"), 0), 1, default, 5, default, default, default, 7))]),
        new DebitLimit[]
        {
            new(LimitPeriod.Day, new Amount(4)) { CapsIncoming = true, WarnAtPercents = [5, 7] },
            new(LimitPeriod.Week, new Amount(6)) { StartDay = 2, WarnAtPercent = 3 },
        },
        new[] { LimitPeriod.Month }, new ValueList<NewestLeg>([new(Ada, 9)]),
        new PeriodChange(LimitPeriod.Week, new Timestamp(1_769_860_800_000_000)) { Extra = new Amount(5), Reset = true },
    ];

    // Each command with only its required properties. A change has a revision, or the client would read one.
    private static readonly Command[] Least =
    [
        new CreateLedger(Ledger, 2), new OpenAccount(Ada, Asset.Parse("USD/2")), new SubmitTransaction(Id, Transfer),
        new ChangeAccount(Ada, 0) { Status = AccountStatus.Open }, new PostPending(Id, null), new VoidPending(Id),
        new CapturePending(Id, TransactionId.Parse("r"), null), new ReverseTransaction(Id, TransactionId.Parse("r")),
        new ChangeMetadata(Id, Metadata.None) { Remove = new(["a"]), Revision = 0 }, new ChangeGrant(Id, default),
    ];

    /// <summary>The properties that clients set.</summary>
    internal static IEnumerable<PropertyInfo> OfClients =>
        from type in CommandTypes
        where !type.IsSubclassOf(typeof(CrossShardCommand))
        from property in PropertiesOf(type)
        where !OfTheLedger.Any(own => $"{type.Name}.{property.Name}".StartsWith(own, StringComparison.Ordinal))
        select property;

    private static IEnumerable<Type> CommandTypes =>
        typeof(Command).Assembly.GetExportedTypes().Where(type => type.IsSubclassOf(typeof(Command)) && !type.IsAbstract);

    [Fact]
    public void Between_silos_and_from_client_apps()
    {
        var serializer = new ServiceCollection().AddSerializer().BuildServiceProvider().GetRequiredService<Serializer>();
        Assert.All(CommandTypes, type =>
        {
            // A consortium's ledger is never in a silo.
            var properties = PropertiesOf(type).Where(property => property.Name != nameof(CreateLedger.Members));
            var sent = (Command)System.Runtime.CompilerServices.RuntimeHelpers.GetUninitializedObject(type);
            sent = properties.Aggregate(sent, With);

            AssertSame(sent, serializer.Deserialize<Command>(serializer.SerializeToArray(sent))!);
        });
    }

    [Fact]
    public async Task From_the_client_over_HTTP_as_JSON_and_as_bytes()
    {
        using var http = new HttpClient { BaseAddress = application.Address };
        var client = Patient.Client(http);
        await client.CreateLedgerAsync(Ledger);
        foreach (var property in OfClients)
        {
            var sent = With(Least.Single(property.DeclaringType!.IsInstanceOfType), property);
            if (sent is SubmitTransaction { Formulas: not null } computed)
            {
                var open = Transfer with { Amount = Amount.Zero };
                sent = computed with { Transfers = computed.Total is null ? [open] : [open, open] };
            }

            if (sent is SubmitTransaction { IfRemaining: not null } conditional)
            {
                sent = conditional with { Replaces = TransactionId.Parse("r") };
            }

            if (sent is SubmitTransaction { SettlesDebt: true } grant)
            {
                sent = grant with { Expiries = Values.OfType<ValueList<TransferExpiry>>().Single() };
            }

            if (sent is ChangeAccount { ThisPeriod: not null } ofPeriod)
            {
                sent = ofPeriod with { Revision = 1 };
            }

            Func<Task>[] asItem = BatchSyntax.Problem([sent]) is null ? [() => client.SubmitBatchAsync(Ledger, [sent])] : [];
            foreach (var send in WaysOf(sent, client).Concat(asItem))
            {
                application.Commands.Clear();

                // The ledger may refuse the command: the test checks only that it arrives.
                var refusal = await Record.ExceptionAsync(send);

                Assert.True(application.Commands.TryDequeue(out var arrived), $"{sent}: {refusal}");
                AssertSame(sent, arrived);
            }
        }
    }

    private static Func<Task>[] WaysOf(Command command, SynodClient client) => command switch
    {
        CreateLedger create => [() => client.CreateLedgerAsync(create)],
        OpenAccount open => [() => client.OpenAccountAsync(Ledger, open), () => client.OpenAccountsAsync(Ledger, [open])],
        ChangeAccount change => [() => client.ChangeAccountAsync(Ledger, change)],
        SubmitTransaction submit =>
        [
            () => client.SubmitAsync(Ledger, submit), () => client.SubmitManyAsync(Ledger, [submit]),
            .. submit is { Formulas: null, Bounds: null, Expiries: null, Replaces: null, PastFreeze: false, PastLimits: false }
                ? [() => client.SubmitBulkAsync(Ledger, [submit])]
                : Array.Empty<Func<Task>>(),
        ],
        PostPending post => [() => client.PostAsync(Ledger, post)],
        CapturePending capture => [() => client.CaptureAsync(Ledger, capture)],
        VoidPending @void => [() => client.VoidAsync(Ledger, @void.Id)],
        ReverseTransaction reverse => [() => client.ReverseAsync(Ledger, reverse)],
        ChangeMetadata change => [() => client.ChangeMetadataAsync(Ledger, change)],
        ChangeGrant change => [() => client.ChangeGrantAsync(Ledger, change)],
        _ => throw new NotSupportedException($"No call of the client sends a {command.GetType().Name}."),
    };

    private static IEnumerable<PropertyInfo> PropertiesOf(Type command) => command.GetProperties().Where(property => property.CanWrite);

    private static Command With(Command command, PropertyInfo property)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        var changed = command with { };
        property.SetValue(changed, Array.Find(Values, type.IsInstanceOfType) ?? throw new NotSupportedException($"No value is a {type}."));
        return changed;
    }

    private static void AssertSame(Command sent, Command arrived) => Assert.All(
        PropertiesOf(sent.GetType()), property => Assert.Equal(property.GetValue(sent), property.GetValue(arrived)));
}
