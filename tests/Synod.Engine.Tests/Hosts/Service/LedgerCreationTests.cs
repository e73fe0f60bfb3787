using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>A ledger is created while the directory moves, so that the next read reaches a leader that is behind.</summary>
public class LedgerCreationTests
{
    [Fact]
    public async Task A_ledger_is_opened_although_the_directory_lists_it_only_after_a_confirmation()
    {
        await using var machine = new Machine();
        var server = await machine.StartAsync();
        var ledgerList = new InterceptedShard(server.Shards.First());
        ledgerList.Altered = answer => ledgerList.Confirmations == 0 && answer is LedgerInfo ? null : answer;

        var (info, result) = await new Front(server, ledgerList, machine.Signer).CreateLedgerAsync(Machine.Bank, 1, default);

        Assert.IsType<CommandResult.Done>(result);
        Assert.Equal(Machine.Bank, info!.Name);
        Assert.Contains(server.Shards, shard => shard.Key == Machine.BankShard);
    }

    [Fact]
    public async Task A_created_ledger_that_the_directory_does_not_list_has_an_unknown_outcome()
    {
        await using var machine = new Machine();
        var server = await machine.StartAsync();
        var ledgerList = new InterceptedShard(server.Shards.First()) { Altered = answer => answer is LedgerInfo ? null : answer };
        var front = new Front(server, ledgerList, machine.Signer);

        var unknown = await Assert.ThrowsAsync<OutcomeUnknownException>(() => front.CreateLedgerAsync(Machine.Bank, 1, default).AsTask());

        Assert.Contains("'bank' was created", unknown.Message, StringComparison.Ordinal);
    }

    /// <summary>A process that reaches the directory through a proxy, as a silo does.</summary>
    private sealed class Front(LocalLedgers server, IShard ledgerList, ICheckpointSigner signer) : LedgerService
    {
        public override UnavailableException? Unavailable => null;

        protected override ICheckpointSigner Signer => signer;

        protected internal override IShard LedgerList => ledgerList;

        protected override LedgerShards LedgerListShards => throw new NotSupportedException();

        protected override LedgerShards? FindOpen(LedgerName name) => null;

        protected internal override Task<LedgerShards> OpenAsync(LedgerInfo info) => server.FindAsync(info.Name, default).AsTask();
    }
}
