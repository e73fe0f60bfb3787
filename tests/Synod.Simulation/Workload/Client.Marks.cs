using System.Globalization;
using System.Text;
using Synod.Engine.Hosts;
using Synod.Engine.Ledgers;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Simulation;

/// <content>A sale that is marked, erased, and refunded by reservations. Its accounts are in no group, and so in no history.</content>
internal sealed partial class Client
{
    private const int SaleAmount = 90;
    private const string Secret = "secret of the buyer";

    private static readonly TransactionId Sale = TransactionId.Parse("sale");

    // A command without an answer may take effect at any later time.
    private bool _hasUnanswered;

    /// <summary>Makes a sale, and does several things with it at a time.</summary>
    public void RunSale(ErasureChecker erasures) => _process.Run(async () =>
    {
        // The two accounts are on one shard or on two, depending on their names.
        var (till, shop) = (AccountId.Parse("till"), AccountId.Parse($"shop-{_random.Below(10)}"));
        var sale = new SubmitTransaction(Sale, [new Transfer(till, shop, new Amount(SaleAmount))], null, PairOf("buyer", Secret), default);
        if (await TryAsync(OpeningOf(till)) is CommandResult.Done && await TryAsync(OpeningOf(shop)) is CommandResult.Done
            && await TryAsync(sale) is CommandResult.Done)
        {
            await Task.WhenAll(RefundSaleAsync(), MarkAndEraseSaleAsync(erasures));
        }

        IsDone = true;
    });

    private static OpenAccount OpeningOf(AccountId id) => new(id, Asset.Parse("USD/2")) { Overdraft = Overdraft.Unlimited };

    private static Metadata PairOf(string key, string value) =>
        Metadata.TryCreate([new(key, value)], out var metadata, out var problem) ? metadata : throw new FormatException(problem);

    // Reserves refunds of more than the sale, so that some are refused until others end. Then the unrefunded rest must be refundable.
    private async Task RefundSaleAsync()
    {
        var kept = (await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => ReserveAndEndRefundAsync()))).Sum();
        var rest = new ReverseTransaction(NewId(), Sale) { Amounts = [new Amount((ulong)(SaleAmount - kept))] };
        if (kept < SaleAmount && await TryAsync(rest) is CommandResult.Refused refused && !_hasUnanswered)
        {
            _world.Fail(new SimulationFailedException(
                Checkers.BooksBalance, $"{kept} of a sale of {SaleAmount} are refunded, and the rest is refused: {refused.Why.Detail}"));
        }
    }

    /// <returns>How much of the refund was posted.</returns>
    private async Task<int> ReserveAndEndRefundAsync()
    {
        await ThinkAsync(Hurry);
        var (id, expires) = (NewId(), _random.Chance(0.3));
        var refund = new ReverseTransaction(id, Sale)
        {
            Amounts = _random.Chance(0.2) ? null : [new Amount(30)],
            Pending = new PendingTerms(expires ? 1 : null),
        };
        if (await TryAsync(refund) is not CommandResult.Done)
        {
            return 0;
        }

        await ThinkAsync(expires ? TimeSpan.FromSeconds(2) : Hurry);
        var posted = _random.Chance(0.5) ? 0 : 10;
        return await TryAsync(posted == 0 ? new VoidPending(id) : new PostPending(id, [new Amount((ulong)posted)])) is CommandResult.Done
            ? posted
            : 0;
    }

    private async Task MarkAndEraseSaleAsync(ErasureChecker erasures)
    {
        var server = _random.Pick(_deployment.ServerNames);
        var marked = await Task.WhenAll(Enumerable.Range(0, 4).Select(number => MarkSaleAsync(number, Hurry, server)));
        if (await ReadVersionsAsync() is [.., { Metadata: var newest }]
            && marked.OfType<string>().FirstOrDefault(key => newest?.Has(key) != true) is { } lost)
        {
            _world.Fail(new SimulationFailedException(Checkers.AcknowledgedOnce, $"The sale was marked with {lost}, and has lost that."));
        }

        // These marks copy the secret, unless they come after its erasure.
        var erasing = CallAsync(
            "erase the sale", s => s.RunAsync(new EraseLedgerMetadata(Topology.Ledger, new MetadataOwner(Sale)), CancellationToken.None));
        await Task.WhenAll(Enumerable.Range(4, 4).Select(number => MarkSaleAsync(number, Hurry * (number - 3), server: null)));
        if ((await erasing).Value is { MissingAcceptors: [] } && await ReadVersionsAsync() is { } versions)
        {
            _world.Check(() => versions.Select(version => version.Place).ToList().ForEach(place => erasures.Erased(
                new ShardKey(Topology.Ledger, place.Shard), place.Height, Encoding.UTF8.GetBytes(Secret), _deployment.ErasedIn([]))));
        }
    }

    /// <returns>The key that it was marked with; null if that is not certain.</returns>
    private async Task<string?> MarkSaleAsync(int number, TimeSpan pace, string? server)
    {
        await ThinkAsync(pace);
        var key = string.Create(CultureInfo.InvariantCulture, $"mark-{number}");
        return await TryAsync(new ChangeMetadata(Sale, PairOf(key, "yes")), server) is CommandResult.Done ? key : null;
    }

    private async Task<IReadOnlyList<MetadataVersion>?> ReadVersionsAsync() => (await CallAsync(
        "read the versions of the sale", s => s.RunAsync(Topology.Ledger, new ReadMetadataVersions(Sale), CancellationToken.None))).Value;

    /// <summary>Submits a command until it is done or refused, a few times; null if it is neither.</summary>
    private async Task<CommandResult?> TryAsync(Command command, string? server = null)
    {
        for (var attempt = 0; attempt < 3; attempt++)
        {
            var answer = await CallAsync(
                $"{command.GetType().Name} for the sale",
                s => s.SubmitAsync(Topology.Ledger, [command], batch: null, CancellationToken.None), server);
            switch (answer.Value?[0])
            {
                case CommandResult.Done done:
                    _deployment.ChainOf(new ShardKey(Topology.Ledger, done.Place.Shard)).Acknowledged(command, done.Place);
                    return done;
                case CommandResult.Refused refused:
                    return refused;
            }

            _hasUnanswered = true;
            await ThinkAsync();
        }

        return null;
    }
}
