using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>Commands of all kinds, drawn by a seed: some are refused, and some concern accounts of several shards.</summary>
internal sealed class RandomBooks(int seed)
{
    private static readonly string[] Groups = ["sellers:eu:", "sellers:us:", "sellers", "buyers:", "cash/", ""];
    private static readonly Asset[] Assets = [Asset.Parse("USD/2"), Asset.Parse("EUR/2")];

    private readonly Random _random = new(seed);
    private readonly List<AccountId>[] _accounts = [[], []];
    private readonly List<TransactionId> _transactions = [];
    private readonly List<(TransactionId Id, Transfer[] Transfers)> _submitted = [];

    /// <summary>An account id, or the beginning of one.</summary>
    public string Prefix => _random.Next(3) == 0 ? "" : Groups[_random.Next(Groups.Length)];

    public Asset? AnyAsset => _random.Next(3) is < 2 and var asset ? Assets[asset] : null;

    public AccountId AnyAccount => Pick(_accounts[_random.Next(_accounts.Length)]);

    /// <summary>A random filter for transactions. Most of its fields are often unset.</summary>
    /// <param name="now">The present. Transactions without an explicit date are dated near it.</param>
    public TransactionFilter AnyFilter(Timestamp now) => new()
    {
        Reference = _random.Next(4) == 0 ? AnyReference : default,
        Metadata = _random.Next(4) == 0 ? AnyMetadata : Metadata.None,
        Status = _random.Next(3) == 0 ? (TransactionStatus)_random.Next(3) : null,
        Account = _random.Next(3) == 0 ? AnyAccount : null,
        Asset = AnyAsset,
        MinAmount = _random.Next(4) == 0 ? new Amount((ulong)_random.Next(600)) : null,
        MaxAmount = _random.Next(4) == 0 ? new Amount((ulong)_random.Next(400, 1_000)) : null,
        Dates = _random.Next(2) == 0 ? new DateRange(AnyDate(now), AnyDate(now)) : null,
    };

    /// <summary>A random date: the one of backdated transactions, one near the present, or null.</summary>
    public Timestamp? AnyDate(Timestamp now) => _random.Next(3) switch
    {
        0 => null,
        1 => OldDate,
        _ => new Timestamp(now.Microseconds - _random.NextInt64(12_000_000)),
    };

    public EventKinds AnyKinds => _random.Next(2) == 0 ? EventKinds.All : (EventKinds)_random.Next(1, 64);

    private Timestamp OldDate => new(_random.NextInt64(64) << 24);

    private Reference AnyReference => Reference.Parse(_random.Next(2) == 0 ? "" : $"order {_random.Next(20)}");

    private Metadata AnyMetadata => Metadata.TryCreate(
        Enumerable.Range(0, _random.Next(3)).Select(i => KeyValuePair.Create($"key {i}", $"{_random.Next(5)}")), out var metadata, out _)
        ? metadata
        : Metadata.None;

    /// <summary>The next commands, to be handed in together.</summary>
    public IReadOnlyList<Command> Next(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    private Command Next()
    {
        var asset = _random.Next(Assets.Length);
        var accounts = _accounts[asset];
        switch (_random.Next(12))
        {
            case 0 or 1:
            case var _ when accounts.Count < 4:
                var id = AccountId.Parse($"{Groups[_random.Next(Groups.Length)]}{_random.Next(1_000_000)}");
                accounts.Add(id);
                var side = (NormalSide)_random.Next(2);
                return new OpenAccount(id, Assets[asset], side, _random.Next(3) > 0 ? Overdraft.Unlimited : Overdraft.None, Metadata.None);
            case 2 when _transactions.Count > 0:
                return new PostPending(Pick(_transactions), null);
            case 3 when _transactions.Count > 0:
                return new VoidPending(Pick(_transactions));
            case 4 when _transactions.Count > 0:
                return new ReverseTransaction(NewId(), Pick(_transactions), Metadata.None, default);
            case 5 when _submitted.Count > 0:
                var (reservation, reserved) = Pick(_submitted);
                return new CapturePending(NewId(), reservation, PartOf(reserved));
            case 6 when _submitted.Count > 0:
                var (original, posted) = Pick(_submitted);
                return new ReverseTransaction(NewId(), original, Metadata.None, default) { Amounts = PartOf(posted) };
            default:
                PendingTerms? pending = _random.Next(3) == 0 ? new PendingTerms(null) : null;
                _submitted.Add((NewId(), NewTransfers(accounts)));
                return new SubmitTransaction(_submitted[^1].Id, _submitted[^1].Transfers, pending, AnyMetadata, AnyReference)
                {
                    EffectiveAt = pending is null && _random.Next(3) == 0 ? OldDate : null,
                };
        }
    }

    private Amount[] PartOf(Transfer[] transfers) =>
        [.. transfers.Select((transfer, i) => new Amount((UInt128)_random.Next(i == 0 ? 1 : 0, 1 + ((int)transfer.Amount.Value / 2))))];

    private Transfer[] NewTransfers(List<AccountId> accounts) => [.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ =>
    {
        var debit = _random.Next(accounts.Count);
        var credit = (debit + _random.Next(1, accounts.Count)) % accounts.Count;
        return new Transfer(accounts[debit], accounts[credit], new Amount((ulong)_random.Next(1, 1_000)));
    })];

    private TransactionId NewId()
    {
        _transactions.Add(TransactionId.Parse($"t-{_transactions.Count}"));
        return _transactions[^1];
    }

    private T Pick<T>(List<T> list) => list[_random.Next(list.Count)];
}
