using Synod.Ledger;

namespace Synod.Cli.Tests;

/// <summary>The order in which a mirror's ledgers get their turns.</summary>
public sealed class MirrorBacklogTests
{
    private static readonly LedgerName Bank = LedgerName.Parse("bank");
    private static readonly DateTimeOffset Noon = new(2027, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly MirrorBacklog _backlog = new();

    [Fact]
    public void A_ledger_that_changes_during_its_turn_gets_one_more()
    {
        _backlog.Add(Bank, Noon);
        _backlog.Add(Bank, Noon.AddSeconds(1));
        Assert.Equal([Bank], BeginTurns());

        _backlog.Add(Bank, Noon.AddSeconds(2));
        _backlog.Add(Bank, Noon.AddSeconds(3));
        Assert.Empty(BeginTurns());
        Assert.Equal(Noon, _backlog.OldestWait);

        _backlog.EndTurn(Bank, hasFailed: false);
        Assert.Equal(Noon.AddSeconds(2), _backlog.OldestWait);
        Assert.Equal([Bank], BeginTurns());

        _backlog.EndTurn(Bank, hasFailed: false);
        Assert.Empty(BeginTurns());
        Assert.Null(_backlog.OldestWait);
    }

    [Fact]
    public void The_pause_after_a_failure_doubles_up_to_a_minute_although_polls_list_the_ledger()
    {
        _backlog.Add(Bank, Noon);
        BeginTurns();
        var pauses = new List<int>();
        for (var failure = 0; failure < 8; failure++)
        {
            _backlog.EndTurn(Bank, hasFailed: true);
            pauses.Add(Enumerable.Range(1, 100).First(_ => PollBeginsTurn()));
        }

        Assert.Equal([1, 2, 4, 8, 16, 32, 60, 60], pauses);
        Assert.Equal([(Bank, Noon)], _backlog.Failed);
        Assert.Null(_backlog.OldestWait);

        bool PollBeginsTurn()
        {
            _backlog.Add(Bank, Noon.AddHours(1));
            _backlog.NotePoll();
            return BeginTurns().Count > 0;
        }
    }

    [Fact]
    public void Retries_that_hang_take_no_turn_from_other_ledgers()
    {
        AddLedgers("broken", MirrorBacklog.MaxCopies);
        BeginTurns().ForEach(ledger => _backlog.EndTurn(ledger, hasFailed: true));
        _backlog.NotePoll();
        Assert.Equal(MirrorBacklog.MaxRetries, BeginTurns().Count);

        AddLedgers("sound", 100);

        Assert.Equal(Enumerable.Range(0, MirrorBacklog.MaxCopies).Select(number => LedgerName.Parse($"sound-{number}")), BeginTurns());
    }

    private void AddLedgers(string prefix, int count)
    {
        for (var number = 0; number < count; number++)
        {
            _backlog.Add(LedgerName.Parse($"{prefix}-{number}"), Noon);
        }
    }

    private List<LedgerName> BeginTurns()
    {
        var ledgers = new List<LedgerName>();
        while (_backlog.TryBeginTurn(out var ledger))
        {
            ledgers.Add(ledger);
        }

        return ledgers;
    }
}
