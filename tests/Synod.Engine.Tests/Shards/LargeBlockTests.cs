using Synod.Ledger;
using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <summary>Once a large block has been read, a request for one of its transactions reads only a part of it.</summary>
public class LargeBlockTests
{
    private const int Blocks = 12;
    private const int InBlock = 1_500;

    [Fact]
    public async Task Transactions_that_are_far_apart_are_read_in_parts_and_a_damaged_part_is_not_believed()
    {
        await using var machine = new Machine();
        var server = await machine.StartWithBankAsync();
        for (var block = 0; block < Blocks; block++)
        {
            var made = await server.SubmitAsync(Bank, [.. Enumerable.Range(block * InBlock, InBlock).Select(At)], default);
            Assert.All(made, result => Assert.IsType<CommandResult.Done>(result));
        }

        var (bytes, parts, damage) = (0L, 0, false);
        machine.Stores[0].ReadParts = found =>
        {
            foreach (var part in found)
            {
                (bytes, parts) = (bytes + part.Length, parts + 1);
                part[^1] ^= (byte)(damage ? 1 : 0);
            }
        };

        // Each block is read whole once, and its outline outlasts it in the cache.
        await AssertListAsync(server, "0");
        machine.Time.Advance(TimeSpan.FromMinutes(1));
        (bytes, parts) = (0, 0);
        await AssertListAsync(server, "700");
        Assert.InRange(parts, Blocks / 2, 2 * Blocks);
        Assert.InRange(bytes / parts, 1, 20_000);

        damage = true;
        await AssertListAsync(server, "1400");
        var found = await server.RunAsync(Bank, new FindTransaction(TransactionId.Parse("t17")), default);
        Assert.Equal(At(17).Transfers, found!.Creation.Transfers);
        Assert.Equal(OfShop("17"), found.Metadata);
    }

    // A shop has one transaction in each block.
    private static async Task AssertListAsync(LocalLedgers server, string shop)
    {
        var page = await server.RunAsync(Bank, new ListTransactions(new TransactionFilter { Metadata = OfShop(shop) }, null, 100), default);
        Assert.Equal(
            Enumerable.Range(0, Blocks).Reverse().Select(block => $"t{(block * InBlock) + int.Parse(shop, null)}"),
            page.Transactions.Select(view => view.Creation.Id.Value));
    }

    private static SubmitTransaction At(int number) =>
        Pay($"t{number}", "world", $"{"abcd"[number % 4]}", (ulong)number + 1) with { Metadata = OfShop($"{number % InBlock}") };

    private static Metadata OfShop(string shop)
    {
        Assert.True(Metadata.TryCreate([new("shop", shop)], out var metadata, out _));
        return metadata;
    }
}
