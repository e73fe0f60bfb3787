using static Synod.Engine.Tests.Machine;

namespace Synod.Engine.Tests;

/// <content>The reads of an audit.</content>
public sealed partial class SleepTests
{
    [Fact]
    public async Task The_reads_of_an_audit_do_not_keep_a_ledger_awake()
    {
        var server = await StartWithBankAsync();
        await Simulated.AdvanceAsync(Asleep);

        Assert.NotEmpty(await server.RunAsync(Bank, new ListVerifierKeys(), default));
        Assert.NotNull(await server.RunAsync(Bank, new FindCheckpoint(0), default));
        Assert.NotNull(await server.RunAsync(Bank, new FindBlock(0, 1), default));
        await Simulated.AdvanceAsync(After / 3);

        Assert.Equal("synod/0 oldest/0", Awake(server));
    }
}
