using Synod.Ledger;

namespace Synod.Engine.Tests;

/// <summary>A store raises its format number before it gets an entry that older programs cannot read.</summary>
public class StoreFormatTests
{
    // Only a rule of format 8 is gated so far, so this store opens with a format that no open store has. It shows format 8 later, as after
    // another process's interrupted raise. So the gate lets the command pass, and the block must finish the raise.
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task The_format_is_raised_once_and_the_first_new_entry_waits_for_that(int failures)
    {
        await using var machine = new Machine();
        var format = new Marker { Failures = failures, FormatAtOpening = 7, Shown = 8 };
        machine.Format = format;
        var server = await machine.StartWithBankAsync();
        await server.SubmitOneAsync(Machine.Pay("debt", "a", "world", 90) with { PastOverdraft = true });
        Assert.Empty(format.Raised);

        var shard = server.Shards.Single(one => one.Key == Machine.BankShard);
        foreach (var id in new[] { "first", "second" })
        {
            Assert.IsType<CommandResult.Done>(Assert.Single(await shard.SubmitAsync([Sale(id)], default, default)));
        }

        Assert.Equal((0, 8), (format.Failures, Assert.Single(format.Raised)));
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

    /// <summary>Gives 20 to the account "a" and takes 5, which needs format 8 while that account stays in debt.</summary>
    internal static SubmitTransaction Sale(string id)
    {
        var income = Machine.Pay(id, "world", "a", 20);
        return income with { Transfers = [.. income.Transfers, .. Machine.Pay(id, "a", "b", 5).Transfers] };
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

        public int FormatAtOpening { get; init; } = StoreFormats.OldestWritten;

        /// <summary>The format that a read finds before any raise.</summary>
        public int Shown { get; init; } = StoreFormats.OldestWritten;

        public ValueTask<int> ReadAsync(CancellationToken cancellationToken) => new(Raised.Append(Shown).Max());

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
