using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>A store raises its format number before it gets an entry that older programs cannot read.</summary>
public class StoreFormatTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_format_is_raised_once_and_the_first_new_entry_waits_for_that(int failures)
    {
        await using var machine = new Machine();
        var format = new Marker { Failures = failures };
        machine.Format = format;
        var server = await machine.StartWithBankAsync();
        await server.SubmitAsync(Machine.Bank, [Machine.Pay("plain", "world", "a", 1)], default);
        Assert.Empty(format.Raised);

        var shard = server.Shards.Single(one => one.Key == Machine.BankShard);
        foreach (var name in new[] { "webhooks/first", "webhooks/second" })
        {
            var results = await shard.SubmitAsync([new ChangeSetting(name, """{"encryptedUrl":""}""", null)], default);
            Assert.IsType<CommandResult.Done>(Assert.Single(results));
        }

        Assert.Equal((0, 12), (format.Failures, Assert.Single(format.Raised)));
    }

    [Fact]
    public async Task A_process_that_joins_while_the_format_is_raised_fails_this_use_and_the_next()
    {
        var format = new Marker();
        var gate = new FormatGate(format, Simulated.Time) { Peers = new LatePeer(format) };

        Assert.Equal(["late"], (await Assert.ThrowsAsync<UpgradeIncompleteException>(RequireAsync)).Processes);
        Assert.Equal(StoreFormats.Newest, await gate.TryReadAsync());
        await Assert.ThrowsAsync<UpgradeIncompleteException>(RequireAsync);
        await Assert.ThrowsAsync<UpgradeIncompleteException>(() => gate.RequireOnceAsync(FormatGate.OnRequest, default).AsTask());

        Task RequireAsync() => gate.RequireAsync(FormatGate.OnRequest, default).AsTask();
    }

    private sealed class LatePeer(Marker format) : IFormatPeers
    {
        public ValueTask<IReadOnlyList<FormatPeer>> ListAsync(CancellationToken cancellationToken) =>
            new([.. format.Raised.Select(_ => new FormatPeer("late", StoreFormats.OldestWritten, null))]);
    }

    private sealed class Marker : IStoreFormat
    {
        public List<int> Raised { get; } = [];

        public int Failures { get; set; }

        public ValueTask<int> ReadAsync(CancellationToken cancellationToken) => new(Raised.Append(StoreFormats.OldestWritten).Max());

        public ValueTask RaiseAsync(int format, CancellationToken cancellationToken)
        {
            if (Failures > 0)
            {
                Failures--;
                throw new StoreException("The disk is full.");
            }

            Raised.Add(format);
            return default;
        }
    }
}
