namespace Synod.Ledger.Tests;

/// <summary>Books that are closed for a period.</summary>
public class ClosingTests
{
    private static readonly string World = TestLedger.World, A = TestLedger.A, B = TestLedger.B;

    // Its first two blocks have the times 1 s and 2 s.
    private readonly TestLedger _ledger = TestLedger.WithFunds(1_000);

    [Fact]
    public void Nothing_counts_any_more_from_before_the_date()
    {
        _ledger.Next(8)[0].Have(Make.Reserve("r", null, Make.Move(World, A, 1)), Make.Post("early", Make.Move(World, A, 1)) with
        {
            EffectiveAt = Make.At(1),
        });
        _ledger[0].Have(new CloseBooks(Make.At(5), IsSettled: false));
        for (var time = 0; time < 2; time++)
        {
            var post = Make.Post($"t{time}", Make.Move(World, A, 1));
            Assert.Equal(RefusalCode.PeriodClosed, _ledger[0].Refusal(post with { EffectiveAt = Make.At(4) }));
            _ledger[0].Have(post with { EffectiveAt = Make.At(5) });
            var reverse = Make.Reverse($"b{time}", $"t{time}");
            Assert.Equal(RefusalCode.PeriodClosed, _ledger[0].Refusal(reverse with { EffectiveAt = Make.At(4) }));
            _ledger[0].Have(reverse with { EffectiveAt = Make.At(5) });
            Assert.Equal(RefusalCode.PeriodClosed, _ledger[0].Refusal(Make.PostIt("r") with { EffectiveAt = Make.At(4) }));
            _ledger.Next();
        }

        _ledger[0].Have(Make.Post("now", Make.Move(World, A, 1)), Make.PostIt("r"));
    }

    [Fact]
    public void Books_close_once_in_two_steps_and_never_open_again()
    {
        _ledger.Next(8);
        CloseBooks first = new(Make.At(5), IsSettled: false), second = new(Make.At(5), IsSettled: true);
        Assert.Equal(RefusalCode.PeriodClosed, _ledger[0].Refusal(second));
        Assert.Equal(RefusalCode.EffectiveInFuture, _ledger[0].Refusal(first with { Before = Make.At(11) }));
        _ledger[0].Have(first, second);
        for (var time = 0; time < 2; time++)
        {
            Assert.IsType<Outcome.Repeated>(_ledger[0].Do(first));
            Assert.IsType<Outcome.Repeated>(_ledger[0].Do(second));
            Assert.IsType<Outcome.Repeated>(_ledger[0].Do(first with { Before = Make.At(4) }));
            Assert.IsType<Outcome.Repeated>(_ledger[0].Do(second with { Before = Make.At(4) }));
            _ledger.Next();
        }

        Assert.Equal((Make.At(5), Make.At(5)), (_ledger[0].State.Closing.Before, _ledger[0].State.Closing.SettledBefore));
        _ledger[0].Have(first with { Before = Make.At(6) });
    }

    [Fact]
    public void Decided_holds_are_committed_in_a_closed_period_until_the_books_are_settled()
    {
        var decisions = "tu".Select(id => _ledger.Run(Make.Post($"{id}", Make.Move(A, B, 1)))).ToArray();
        _ledger.Next(8);
        var commits = _ledger[1].State.Holds.Select((hold, i) => new CommitHold(hold.Id, hold.Position, decisions[i], hold.Transfers)
        {
            EffectiveAt = Make.At(2),
        }).ToArray();
        _ledger[1].Have(new CloseBooks(Make.At(5), IsSettled: false), commits[0], new CloseBooks(Make.At(5), IsSettled: true));
        Assert.Equal(RefusalCode.PeriodClosed, _ledger[1].Refusal(commits[1]));
    }

    [Fact]
    public void A_state_goes_on_from_its_snapshot_with_its_books_closed()
    {
        _ledger.Next(8)[0].Have(new CloseBooks(Make.At(3), false), new CloseBooks(Make.At(3), true), new CloseBooks(Make.At(5), false));
        _ledger.Next();
        var bytes = SnapshotCodec.Encode(_ledger[0].State);
        var restored = SnapshotCodec.Decode(bytes);

        Assert.Equal(_ledger[0].State.Closing, restored.Closing);
        Assert.Equal(bytes, SnapshotCodec.Encode(restored));
    }
}
