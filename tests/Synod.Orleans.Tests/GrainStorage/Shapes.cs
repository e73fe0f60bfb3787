using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using Synod.Ledger;

namespace Synod.Orleans.Tests.States;

// Applications have members without an id too, and the storage must cope with them.
#pragma warning disable ORLEANS0004

// The shapes of state that applications write.

public enum Tier
{
    None,
    Gold,
    Platinum,
}

[GenerateSerializer, Alias("Defaults")]
internal sealed class Defaults
{
    [Id(0)]
    public int FreeCalls { get; set; } = 3;

    [Id(1)]
    public bool IsSubscribed { get; set; } = true;

    [Id(2)]
    public string? Note { get; set; } = "welcome";

    [Id(3)]
    public decimal? Limit { get; set; } = 100;

    [Id(4)]
    public List<string?>? Tags { get; set; } = ["new"];

    [Id(5)]
    public Tier Tier { get; init; } = Tier.Gold;

    [Id(6)]
    public DateTimeOffset Since { get; set; } = DateTimeOffset.UnixEpoch;

    [Id(7)]
    public Plan? Plan { get; set; } = new(9, "trial");

    public double WithoutId { get; set; } = 1;

    public static Defaults Of(Dice dice) => new()
    {
        FreeCalls = dice.Number(),
        IsSubscribed = dice.Flag(),
        Note = dice.Text(),
        Limit = dice.OrDefault<decimal?>(dice.Sum()),
        Tags = dice.OrDefault(dice.List(dice.Text)),
        Tier = dice.OrDefault(Tier.Platinum),
        Since = dice.Time(),
        Plan = dice.OrDefault(Plan.Of(dice)),
        WithoutId = dice.Ratio(),
    };
}

[GenerateSerializer]
internal sealed record Plan(int Calls = 3, string? Name = "basic")
{
    [Id(0)]
    public int Seats { get; init; } = 1;

    [Id(1)]
    public Period Period { get; init; } = new(1, 12);

    public static Plan Of(Dice dice) =>
        new(dice.Number(), dice.Text()) { Seats = dice.Number(), Period = dice.OrDefault(new Period(dice.Number(), dice.Number())) };
}

[GenerateSerializer]
internal readonly record struct Period(int From, int To);

/// <summary>Members that cannot be set from outside, each of which a public property shows.</summary>
[GenerateSerializer]
internal sealed class Encapsulated
{
    [Id(0)]
    private readonly List<decimal> _charges = [1];

    [Id(1)]
    private readonly List<Plan> _plans = [];

    [Id(2)]
    private readonly List<int> _visits = [];

    [Id(3)]
    private int _free = 3;

    [Id(4)]
    private string? _remark = "none";

    [Id(5)]
    public decimal Owed { get; private set; }

    [Id(6)]
    public Dictionary<string, int> Counts { get; } = new(StringComparer.OrdinalIgnoreCase) { ["first"] = 1 };

    [Id(7)]
    public Plan? Current { get; private set; }

    public IReadOnlyList<decimal> Charges => _charges;

    public IReadOnlyList<Plan> History => _plans;

    public ReadOnlyCollection<int> Visits => _visits.AsReadOnly();

    public int Free => _free;

    public string? Note => _remark;

    public bool HasDebt => Owed > 0;

    public static Encapsulated Of(Dice dice)
    {
        var state = new Encapsulated { _free = dice.Number(), _remark = dice.Text(), Owed = dice.Sum() };
        state._charges.Clear();
        state._charges.AddRange(dice.List(dice.Sum));
        state._plans.AddRange(dice.List(() => Plan.Of(dice)));
        state._visits.AddRange(dice.List(dice.Number));
        state.Counts.Clear();
        state.Counts[dice.OneOf("a", "B")] = dice.Number();
        state.Current = dice.OrDefault(Plan.Of(dice));
        return state;
    }
}

[GenerateSerializer]
internal class Secretive(int number)
{
    [Id(0)]
    private readonly int _number = number;

    [Id(1)]
    protected List<Plan> Plans { get; set; } = [new()];

    public override string ToString() => $"{_number}";
}

/// <summary>Members that nothing shows, of which one has the name of one in the base class.</summary>
[GenerateSerializer]
internal sealed class MoreSecretive : Secretive
{
    [Id(0)]
    private readonly string? _number;

    private MoreSecretive(Dice dice)
        : base(dice.Number())
    {
        _number = dice.Text();
        Plans = dice.List(() => Plan.Of(dice));
    }

    public static MoreSecretive Of(Dice dice) => new(dice);

    public override string ToString() => base.ToString() + _number;
}

[GenerateSerializer]
internal sealed class Aliased
{
    // It comes first, so version 2.0 stored the plans here, and only references to them in the list that it read.
    public IEnumerable<Plan> Paid => Plans.Where(plan => plan.Calls >= 0);

    [Id(0)]
    public List<Plan> Plans { get; set; } = [];

    [Id(1)]
    public List<decimal> Charges { get; set; } = [];

    public List<decimal> Unbilled => Charges;

    public static Aliased Of(Dice dice) => new() { Plans = dice.List(() => Plan.Of(dice)), Charges = dice.List(dice.Sum) };
}

[GenerateSerializer]
internal sealed record Nested(
    Dictionary<string, List<Plan?>> Lists, Dictionary<int, Dictionary<Tier, decimal>> Maps, int[][] Jagged, HashSet<Guid> Set,
    Queue<string?> Queue, Stack<int> Stack, SortedDictionary<DateOnly, double> Sorted, List<KeyValuePair<int, Plan>> Pairs,
    (int Count, Plan Plan) Tuple, ConcurrentDictionary<long, TimeSpan> Concurrent, byte[] Bytes)
{
    public static Nested Of(Dice dice) => new(
        dice.Map(() => dice.OneOf("a", "A", "", "$x"), () => dice.List(() => dice.OrDefault(Plan.Of(dice)))),
        dice.Map(dice.Number, () => dice.Map(() => dice.OneOf(Tier.None, Tier.Gold), dice.Sum)),
        [.. dice.List(() => dice.List(dice.Number).ToArray())],
        [.. dice.List(() => new Guid(dice.Number(), 1, 2, new byte[8]))],
        new(dice.List(dice.Text)),
        new(dice.List(dice.Number)),
        new(dice.Map(() => DateOnly.FromDayNumber(dice.Number() % 999_999), dice.Ratio)),
        dice.List(() => KeyValuePair.Create(dice.Number(), Plan.Of(dice))),
        (dice.Number(), Plan.Of(dice)),
        new(dice.Map(() => (long)dice.Number(), () => TimeSpan.FromTicks(dice.Number()))),
        [.. dice.List(() => (byte)dice.Number())]);
}

[GenerateSerializer]
internal sealed class Unchanging
{
    [Id(0)]
    public IReadOnlyList<Plan> Expression { get; init; } = [new()];

    [Id(1)]
    public ImmutableArray<int> Array { get; init; } = [1];

    [Id(2)]
    public ImmutableList<Plan> List { get; init; } = [new()];

    [Id(3)]
    public ImmutableDictionary<string, Plan> Map { get; init; } = ImmutableDictionary.Create<string, Plan>(StringComparer.Ordinal);

    [Id(4)]
    public ImmutableHashSet<int> Set { get; init; } = [1];

    [Id(5)]
    public IReadOnlyDictionary<int, decimal>? Wrapped { get; init; }

    [Id(6)]
    public IEnumerable<int> Lazy { get; init; } = [];

    public static Unchanging Of(Dice dice) => new()
    {
        Expression = [Plan.Of(dice), .. dice.List(() => Plan.Of(dice))],
        Array = dice.OrDefault(dice.List(dice.Number).ToImmutableArray()),
        List = [.. dice.List(() => Plan.Of(dice))],
        Map = dice.Map(() => $"k{dice.Number()}", () => Plan.Of(dice)).ToImmutableDictionary(),
        Set = [.. dice.List(dice.Number)],
        Wrapped = dice.Map(dice.Number, dice.Sum).AsReadOnly(),
        Lazy = dice.List(dice.Number).Where(number => number % 2 == 0),
    };
}

[GenerateSerializer]
internal abstract class Payment
{
    [Id(0)]
    public decimal Fee { get; protected set; } = 1;

    public static Payment Of(Dice dice) => dice.OneOf<Payment>(
        new ByCard { Fee = dice.Sum(), Digits = dice.Number() },
        new InParts(dice.List(() => (Payment)new ByCard { Fee = dice.Sum() })) { Fee = dice.Sum() });
}

[GenerateSerializer, Alias("ByCard")]
internal sealed class ByCard : Payment
{
    [Id(0)]
    public int Digits { get; set; } = 4;
}

[GenerateSerializer]
internal sealed class InParts(IEnumerable<Payment> parts) : Payment
{
    [Id(0)]
    public List<Payment> Parts { get; } = [.. parts];
}

[GenerateSerializer]
internal sealed record Untyped(Dictionary<string, object?> Values)
{
    public static Untyped Of(Dice dice) => new(dice.Map(
        () => $"k{dice.Number()}",
        () => dice.OneOf<object?>(dice.Number(), 12.50m, dice.Text(), dice.Time(), dice.Flag(), Plan.Of(dice), dice.Account())));
}

[GenerateSerializer]
internal sealed record WithSynodsTypes(AccountId Payer, GrainId? Agent)
{
    [Id(0)]
    public Amount Credit { get; set; } = new(500);

    [Id(1)]
    public AccountId? Payee { get; set; } = AccountId.Parse("world");

    [Id(2)]
    public Metadata Metadata { get; set; } = Metadata.None;

    [Id(3)]
    public IReadOnlyList<Amount> Amounts { get; set; } = [new(1)];

    [Id(4)]
    public Dictionary<AccountId, Amount> Balances { get; } = [];

    [Id(5)]
    public GrainId Grain { get; set; } = GrainId.Create("wallet", "nobody");

    public static WithSynodsTypes Of(Dice dice)
    {
        Assert.True(Metadata.TryCreate([new("note", $"{dice.Number()}")], out var metadata, out _));
        return new(dice.Account(), Agent: null)
        {
            Credit = dice.Amount(),
            Payee = dice.OrDefault<AccountId?>(dice.Account()),
            Metadata = dice.OneOf(metadata, Metadata.None),
            Amounts = dice.List(dice.Amount),
            Balances = { [dice.Account()] = dice.Amount() },
            Grain = dice.OrDefault(GrainId.Create("wallet", "ada")),
        };
    }
}
