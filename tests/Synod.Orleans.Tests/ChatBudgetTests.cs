using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Orleans.Placement;
using Orleans.TestingHost;
using Synod.Client;
using Synod.Extensions.AI;
using Synod.Extensions.AI.Tests;
using Synod.Grains;
using Synod.Ledger;
using Synod.Proofs;

namespace Synod.Orleans.Tests;

/// <summary>Grains chat through a budget. An input token costs 1 minor unit, and an output token 2.</summary>
[Trait("Tier", "Long")]
public class ChatBudgetTests
{
    private const int Chats = 2_000;
    private const int Callers = 32;

    // All chats together would cost about 320,000. The users with the costliest chats reach their caps before the team does.
    private const uint TeamCap = 240_000;
    private const uint UserCap = 14_000;

    private static readonly LedgerName Acme = LedgerName.Parse("acme");
    private static readonly Asset Dollar = Asset.Parse("USD/6");
    private static readonly AccountId Credits = AccountId.Parse("credits");
    private static readonly AccountId Team = AccountId.Parse("team");
    private static readonly AccountId Sales = AccountId.Parse("sales");
    private static readonly ChatBudget Budget = new(new(Dollar) { ["small"] = new(1, 2) }) { DefaultMaxOutputTokens = 100 };

    private readonly ConcurrentDictionary<int, TransactionId> _answered = new();
    private readonly ConcurrentDictionary<int, AccountId> _refused = new();
    private readonly TaskCompletionSource _killed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _started;

    [Fact]
    public async Task Two_thousand_chats_on_two_silos_are_billed_once_within_their_caps_although_the_leader_is_killed()
    {
        var clock = new FakeTimeProvider(new DateTimeOffset(2040, 1, 15, 12, 0, 0, TimeSpan.Zero));
        var builder = new InProcessTestClusterBuilder(2).AddSynodLedger(slotGrains: false).UseSynodClock(clock);
        builder.ConfigureSilo((_, silo) => silo.Services.AddSingleton<ChatProcess>());
        await using var cluster = builder.Build();
        await cluster.DeployAsync();
        await OpenAsync(cluster.Silos[0].ServiceProvider.GetRequiredService<ISynodClient>());
        Assert.True(cluster.TryGetGrainContext(cluster.Client.GetGrain<IShardGrain>("acme/0").GetGrainId(), out var shard));
        var victim = cluster.Silos.Single(silo => silo.SiloAddress.Equals(shard!.Address.SiloAddress));
        var survivor = cluster.Silos.Single(silo => silo != victim).ServiceProvider;
        var dying = victim.ServiceProvider.GetRequiredService<ChatProcess>();
        dying.HangsFrom = 600;

        var grains = survivor.GetRequiredService<IGrainFactory>();
        var chatting = Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Task.Run(() => ChatAsync(grains, dying))));
        Assert.Same(dying.StreamsHang, await Task.WhenAny(dying.StreamsHang, chatting));
        dying.IsDead = true;
        await cluster.KillSiloAsync(victim);
        var members = survivor.GetRequiredService<IClusterMembershipService>();
        await members.Refresh();
        await Eventually.TrueAsync(() => members.CurrentSnapshot.GetSiloStatus(victim.SiloAddress) == SiloStatus.Dead);
        _killed.SetResult();
        await chatting;

        // The failover may have delayed some charges beyond the end of their calls.
        var ledger = survivor.GetRequiredService<ISynodClient>();
        await Eventually.TrueAsync(async () => !_answered.Keys.Except((await ListChargesAsync(ledger)).Select(ChatOf)).Any());
        Assert.NotEqual(Amount.Zero, (await ledger.ReadAccountAsync(Acme, Credits)).DebitsPending);
        clock.Advance(Budget.ReservationTimeout);
        Assert.Equal(Amount.Zero, (await ledger.ReadAccountAsync(Acme, Credits)).DebitsPending);

        var all = await ledger.ListTransactionsAsync(Acme).ToListAsync();
        var charges = await ListChargesAsync(ledger);
        AssertBilledOnce(charges);
        AssertWithinCap(all, Team, TeamCap);
        Assert.All(Enumerable.Range(0, 20), user => AssertWithinCap(all, UserOf(user), UserCap));

        clock.Advance(TimeSpan.FromDays(20));
        await ledger.CloseBooksAsync(Acme, Timestamp.From(clock.GetUtcNow()));
        await VerifyStatementAsync(ledger, charges);
    }

    [Fact]
    public async Task A_key_that_could_not_charge_an_overrun_is_refused_before_the_model_is_called()
    {
        await using var cluster = new InProcessTestClusterBuilder(1).AddSynodLedger().Build();
        await cluster.DeployAsync();
        await OpenAsync(cluster.Silos[0].ServiceProvider.GetRequiredService<ISynodClient>());
        using var model = new FakeModel();

        var refusal = await Assert.ThrowsAsync<SynodProblemException>(() => ChatWithKeyAsync("weak", "acme/write"));
        Assert.Equal(403, refusal.Status);
        Assert.Empty(model.Calls);

        await ChatWithKeyAsync("strong", "acme/write", "acme/past-overdraft");
        Assert.Single(model.Calls);

        async Task ChatWithKeyAsync(string name, params string[] permissions)
        {
            var client = cluster.CreateSynodClient(new() { ApiKey = await cluster.CreateSynodKeyAsync(name, permissions) });
            await model.AsBuilder().UseSynodBudget(Budget, client).Build().PaidBy(PayerOf(1)).GetResponseAsync("Hello");
        }
    }

    private static AccountId UserOf(int chat) => AccountId.Parse($"users:{chat % 20}");

    private static ChatPayer PayerOf(int chat) =>
        new(Acme, Credits, Team, UserOf(chat), Sales) { Metadata = Metadata.Of(("chat", $"{chat}")) };

    // A reservation is about 210, so every 25th chat overruns it.
    private static (int Input, int Output) UsageOf(int chat) => (chat % 25 == 0 ? 400 : 20 + (chat % 50), 1 + (chat % 100));

    private static long AmountOf(TransactionDetails transaction) => (long)transaction.Transfers[0].Amount.Value;

    private static int ChatOf(TransactionDetails charge) =>
        int.Parse(charge.Metadata!.GetValueOrDefault("chat")!, CultureInfo.InvariantCulture);

    private static async Task<List<TransactionDetails>> ListChargesAsync(ISynodClient ledger) =>
        await ledger.ListTransactionsAsync(Acme, new TransactionQuery { Account = Sales, Status = TransactionStatus.Posted }).ToListAsync();

    private static async Task OpenAsync(ISynodClient ledger)
    {
        ChartRule[] chart =
        [
            new("bank") { Asset = Dollar, NormalSide = NormalSide.Debit, Overdraft = Overdraft.Unlimited },
            new("credits") { Asset = Dollar },
            new("team") { Asset = Dollar, DebitLimits = [new(LimitPeriod.Month, new Amount(TeamCap))] },
            new("users:*") { Asset = Dollar, DebitLimits = [new(LimitPeriod.Day, new Amount(UserCap))] },
            new("sales") { Asset = Dollar },
        ];
        var bank = AccountId.Parse("bank");
        var allowance = new SubmitTransaction(TransactionId.Parse("allowance"), new Transfer(bank, Credits, new Amount(100_000)))
        {
            Expiries = [new(0, Timestamp.From(new DateTimeOffset(2040, 2, 1, 0, 0, 0, TimeSpan.Zero)))],
        };
        await ledger.CreateLedgerAsync(Acme);
        await ledger.SetChartAsync(Acme, chart, revision: 0);
        await ledger.SubmitAsync(Acme, allowance);
        await ledger.SubmitAsync(Acme, new(TransactionId.Parse("pack"), new Transfer(bank, Credits, new Amount(1_000_000))));
    }

    // The last reservation fitted under the cap. Only the calls that were charged after it can have added to the account's debits.
    private static void AssertWithinCap(List<TransactionDetails> all, AccountId account, uint cap)
    {
        var own = all.Where(one => one.Transfers.Any(transfer => transfer.Debit == account)).ToLookup(one => one.ExpiresAt is null);
        var charges = own[true];
        var estimates = own[false].ToDictionary(one => one.Id);

        // A renewal has the flag, and is not checked against the cap.
        var lastAdmitted = estimates.Values.Where(one => !one.PastOverdraft).Max(one => one.Index);
        var overruns = charges.Where(one => one.Index > lastAdmitted)
            .Sum(one => Math.Max(0, AmountOf(one) - AmountOf(estimates[StepIds.SettledBy(one.Id)!.Value])));

        Assert.InRange(charges.Sum(AmountOf), 1, cap + overruns);
    }

    private static async Task VerifyStatementAsync(ISynodClient ledger, List<TransactionDetails> charges)
    {
        var keys = TrustedKeys.Parse(await ledger.ReadKeyHistoryAsync(Acme));
        var verifier = new StatementVerifier(ExpectedStatement.OfPeriod(Acme, Sales, "2040-01", timeZone: "UTC"), keys);
        var proved = new List<TransactionEntry>();
        await foreach (var file in ledger.ReadStatementFilesAsync(Acme, Sales, await ledger.ReadPeriodAsync(Acme, "2040-01")))
        {
            proved.AddRange(verifier.Add(file).Select(posting => (TransactionEntry)posting.Proven.Entry));
        }

        Assert.Equal(charges.Sum(AmountOf), (long)verifier.Finish().Closing);
        Assert.Equal(
            charges.Select(one => $"{one.Id} {one.Reference}").Order(StringComparer.Ordinal),
            proved.Select(one => $"{one.Id} {one.Reference}").Order(StringComparer.Ordinal));
    }

    private void AssertBilledOnce(List<TransactionDetails> charges)
    {
        var byChat = charges.ToLookup(ChatOf);
        Assert.All(
            _answered,
            answer => Assert.Contains(answer.Value.Value, Assert.Single(byChat[answer.Key]).Id.Value, StringComparison.Ordinal));
        Assert.All(_refused.Keys, chat => Assert.Empty(byChat[chat]));

        // A chat can also be billed although its response was lost with the silo.
        Assert.All(byChat, chat =>
        {
            var (input, output) = UsageOf(chat.Key);
            var charge = Assert.Single(chat);
            Assert.Equal(($"small in={input} cached=0 out={output}", input + (2L * output)), (charge.Reference, AmountOf(charge)));
        });

        Assert.InRange(_answered.Count, Chats / 2, Chats);
        Assert.Contains(_refused.Values, account => account == Team);
        Assert.Contains(_refused.Values, account => account != Team);
    }

    private async Task ChatAsync(IGrainFactory grains, ChatProcess dying)
    {
        for (var chat = Interlocked.Increment(ref _started); chat <= Chats; chat = Interlocked.Increment(ref _started))
        {
            try
            {
                _answered[chat] = await grains.GetGrain<IBudgetedChatGrain>(chat).AnswerAsync();
            }
            catch (SynodProblemException e) when (e.Problem.DebitLimit is { } limit)
            {
                _refused[chat] = limit.Account;
            }
            catch (Exception) when (dying.IsDead)
            {
                // Without this wait, failures would use up the remaining chats.
                await _killed.Task;
            }
        }
    }

    /// <summary>One silo's model and budget.</summary>
    public sealed class ChatProcess
    {
        private const int HangingStreams = 6;

        private readonly TaskCompletionSource _streamsHang = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _isDead;
        private int _hanging;

        // The budget gets no services, so it has the system's clock. The test's stands still, and would hold up a retry.
        public ChatProcess(ISynodClient ledger) =>
            Chat = new FakeModel { Script = ScriptOf }.AsBuilder().UseSynodBudget(Budget, ledger).Build();

        public IChatClient Chat { get; }

        /// <summary>From this chat on, every fourth stream stops halfway. The other chats go on, so the kill meets every step.</summary>
        public int HangsFrom { get; set; } = int.MaxValue;

        public Task StreamsHang => _streamsHang.Task;

        /// <summary>A silo in this process takes a moment to die, in which a killed process would send no response.</summary>
        public bool IsDead { get => _isDead; set => _isDead = value; }

        private object[] ScriptOf(IReadOnlyList<ChatMessage> messages)
        {
            var chat = int.Parse(messages[0].Text, CultureInfo.InvariantCulture);
            var (input, output) = UsageOf(chat);
            if (chat < HangsFrom || chat % 4 != 0)
            {
                return ["An ", "answer", FakeModel.Usage(input, output)];
            }

            if (Interlocked.Increment(ref _hanging) == HangingStreams)
            {
                _streamsHang.SetResult();
            }

            return ["An ", new TaskCompletionSource().Task];
        }
    }

    [RandomPlacement]
    public sealed class BudgetedChatGrain(ChatProcess process) : Grain, IBudgetedChatGrain
    {
        public async Task<TransactionId> AnswerAsync()
        {
            var chat = (int)this.GetPrimaryKeyLong();
            var scheduler = TaskScheduler.Current;
            TransactionId? id = null;
            await process.Chat.PaidBy(PayerOf(chat), OnCharge).GetStreamingResponseAsync($"{chat}").ToChatResponseAsync();
            return process.IsDead ? throw new IOException("The silo is dead.") : id!.Value;

            void OnCharge(ChatCharge charge) =>
                id = TaskScheduler.Current == scheduler ? charge.Reservation : throw new InvalidOperationException("Outside the grain.");
        }
    }
}

public interface IBudgetedChatGrain : IGrainWithIntegerKey
{
    /// <summary>Streams the answer of the chat whose number is the grain's key, and returns the id of its reservation.</summary>
    Task<TransactionId> AnswerAsync();
}
