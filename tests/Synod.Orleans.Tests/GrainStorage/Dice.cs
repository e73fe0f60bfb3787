using Synod.Ledger;

namespace Synod.Orleans.Tests.States;

/// <summary>Random values for grain state.</summary>
/// <param name="hasDefaults">False to draw no zero, false or null, which version 2.0 did not store.</param>
internal sealed class Dice(int seed, bool hasDefaults = true)
{
    private static readonly string[] Texts =
        ["", "tea", "Tea", "ä€😀", "\"\\\n\0", "2026-01-02T03:04:05.000+01:00", "/Date(0)/", "12"];

    private static readonly decimal[] Sums = [12.5m, 12.50m, -0.01m, decimal.MaxValue, 0.1234567890123456789012345678m];
    private static readonly double[] Ratios = [0.1, -1e300, double.Epsilon, double.NaN, double.PositiveInfinity, 3];

    private readonly Random _random = new(seed);

    public T OneOf<T>(params T[] values) => values[_random.Next(values.Length)];

    public T? OrDefault<T>(T value) => hasDefaults && _random.Next(3) == 0 ? default : value;

    public int Number() => OrDefault(_random.Next(1, int.MaxValue));

    public bool Flag() => OrDefault(true);

    public decimal Sum() => OrDefault(OneOf(Sums));

    public double Ratio() => OrDefault(OneOf(Ratios));

    public string? Text() => OrDefault(OneOf(Texts));

    public DateTimeOffset Time() =>
        OrDefault(DateTimeOffset.UnixEpoch.AddTicks(_random.NextInt64(1L << 54)).ToOffset(TimeSpan.FromHours(_random.Next(-9, 9))));

    public Amount Amount() => OrDefault(new Amount(OneOf<UInt128>(500, UInt128.MaxValue)));

    public AccountId Account() => AccountId.Parse($"wallets:{_random.Next()}");

    public List<T> List<T>(Func<T> item) => [.. Enumerable.Range(0, _random.Next(4)).Select(_ => item())];

    public Dictionary<TKey, T> Map<TKey, T>(Func<TKey> key, Func<T> value)
        where TKey : notnull => List(key).Distinct().ToDictionary(one => one, _ => value());
}
