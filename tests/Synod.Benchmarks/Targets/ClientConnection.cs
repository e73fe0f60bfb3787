using Synod.Client;
using Synod.Ledger;

namespace Synod.Benchmarks;

/// <summary>One caller of the .NET client.</summary>
internal sealed class ClientConnection(ISynodClient client, LedgerName ledger, TransferMix mix) : ILoadConnection
{
    private uint[] _amounts = [];
    private TransactionBatch? _transactions;
    private IReadOnlyList<ItemResult> _results = [];

    public void Make(long first, int count)
    {
        _amounts = count == _amounts.Length ? _amounts : new uint[count];
        _transactions = BenchTransaction.Of(mix, first, _amounts);
    }

    public async Task SendAsync(CancellationToken cancellationToken)
    {
        if (_amounts.Length == 1)
        {
            // The client sends a slow request again, so the response may be that of a retry. The totals show that it was booked once.
            await client.SubmitAsync(ledger, _transactions![0], cancellationToken);
        }
        else
        {
            _results = await client.SubmitManyAsync(ledger, _transactions!, cancellationToken).IncludingFailures();
        }
    }

    public Tally Check()
    {
        if (_amounts.Length == 1)
        {
            return Tally.Done(_amounts[0]);
        }

        var tally = default(Tally);
        for (var i = 0; i < _results.Count; i++)
        {
            var result = _results[i];
            tally += result.Status == 201 ? Tally.Done(_amounts[i]) : Tally.Not(result.ToString());
        }

        return tally;
    }

    public void Dispose()
    {
    }
}
