using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Synod.Client;
using Synod.Ledger;

namespace Synod.EntityFrameworkCore.Tests;

public class SweeperTests
{
    private static readonly SubmitTransaction Ada = Shop.PaymentOf("ada");
    private static readonly TimeSpan PastGrace = TimeSpan.FromSeconds(61);

    [Fact]
    public async Task The_hosted_service_pays_for_one_dead_process_and_releases_for_another()
    {
        await using var shop = await Shop.CreateAsync();
        await DieAsync(shop, "ada", Step.Committed);
        await DieAsync(shop, "bob", Step.Response);
        await using var app = new ShopInstance(shop);
        var service = app.Services.GetServices<IHostedService>().OfType<SweeperService>().Single();
        var (ada, bob) = (Shop.WalletOf("ada"), Shop.WalletOf("bob"));

        await service.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(async () =>
        {
            shop.Time.Advance(TimeSpan.FromSeconds(4));
            return (await shop.Staff.ReadAccountAsync(Shop.Books, ada)).Balance == 0
                && (await shop.Staff.ReadAccountAsync(Shop.Books, bob)).Available == 25;
        });
        await service.StopAsync(CancellationToken.None);

        Assert.Equal(("0 0", "25 25"), (await shop.ReadWalletAsync("ada"), await shop.ReadWalletAsync("bob")));
    }

    [Fact]
    public async Task A_void_follows_its_payment_although_its_instance_has_an_earlier_time()
    {
        await using var shop = await Shop.CreateAsync();
        await using var dying = new ShopInstance(shop);
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("ada");
        await shop.TopUpAsync("bob");
        var payment = Shop.PaymentOf("ada") with { Pending = new(TimeSpan.FromDays(1)) };

        // While the clock stands, each command moves the time of its own instance ahead.
        await dying.BuyAsync(Shop.PaymentOf("bob"));
        dying.DieAtFirst(Step.Committed);
        await Record.ExceptionAsync(() => dying.BuyAsync(payment));
        await app.SubmitAsync(new VoidPending(payment.Id));
        await app.Payments.SweepAsync();

        Assert.Equal(TransactionStatus.Voided, (await shop.Staff.ReadTransactionAsync(Shop.Books, payment.Id)).Status);
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
        Assert.Empty(await app.Payments.ListRefusedAsync());
    }

    [Fact]
    public async Task A_step_of_a_fake_clock_runs_no_round_on_its_own_thread()
    {
        await using var shop = await Shop.CreateAsync();
        await DieAsync(shop, "ada", Step.Committed);
        await using var app = new ShopInstance(shop);
        using var isStepping = new ThreadLocal<bool>();
        var isInStep = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        app.AtFirst(Step.Request, () => Task.FromResult(isInStep.TrySetResult(isStepping.Value)));
        var service = app.Services.GetServices<IHostedService>().OfType<SweeperService>().Single();

        await service.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(() =>
        {
            isStepping.Value = true;
            shop.Time.Advance(TimeSpan.FromSeconds(4));
            isStepping.Value = false;
            return Task.FromResult(isInStep.Task.IsCompleted);
        });
        await service.StopAsync(CancellationToken.None);

        Assert.False(await isInStep.Task);
    }

    [Fact]
    public async Task The_hosted_service_is_background_work_and_the_callback_is_not()
    {
        await using var shop = await Shop.CreateAsync();
        await DieAsync(shop, "ada", Step.Committed);
        await shop.Staff.VoidAsync(Shop.Books, await shop.FindPendingAsync());
        var inLoop = new TaskCompletionSource<bool>();
        var inCallback = new TaskCompletionSource<bool>();
        await using var app = new ShopInstance(shop, new() { OnRefused = (_, _, _) => NoteAsync(inCallback) });
        app.AtFirst(Step.Request, () => NoteAsync(inLoop));
        var service = app.Services.GetServices<IHostedService>().OfType<SweeperService>().Single();

        await service.StartAsync(CancellationToken.None);
        await Eventually.TrueAsync(() =>
        {
            shop.Time.Advance(TimeSpan.FromSeconds(4));
            return Task.FromResult(inCallback.Task.IsCompleted);
        });
        await service.StopAsync(CancellationToken.None);

        Assert.True(await inLoop.Task);
        Assert.False(await inCallback.Task);

        static Task<bool> NoteAsync(TaskCompletionSource<bool> isBackground) =>
            Task.FromResult(isBackground.TrySetResult(BackgroundTrace.Contains(Activity.Current)));
    }

    [Fact]
    public async Task It_finds_the_first_reservation_in_a_ledger_and_then_lets_that_ledger_sleep()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await using var dying = new ShopInstance(shop);
        var tenant = LedgerName.Parse("tenant-1");
        await shop.CreateLedgerAsync(tenant);
        await shop.TopUpAsync("ada", ledger: tenant);
        dying.DieAtFirst(Step.Response);
        await Assert.ThrowsAsync<InvalidOperationException>(() => dying.BuyAsync(Ada, tenant));

        await app.Payments.SweepAsync();
        Assert.Equal("25 0", await shop.ReadWalletAsync("ada", tenant));

        shop.Time.Advance(TimeSpan.FromMinutes(6));
        await app.Payments.SweepAsync();
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada", tenant));
        Assert.Equal(tenant, Assert.Single(app.CalledLedgers.Distinct()));

        app.CalledLedgers.Clear();
        await app.Payments.SweepAsync();
        Assert.Empty(app.CalledLedgers);
    }

    [Fact]
    public async Task A_reservation_that_no_sweeper_finds_expires()
    {
        await using var shop = await Shop.CreateAsync();
        await DieAsync(shop, "ada", Step.Response);

        shop.Time.Advance(TimeSpan.FromDays(7));

        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_copy_of_the_database_voids_nothing_of_the_original()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await shop.TopUpAsync("bob");
        await app.BuyAsync(Shop.PaymentOf("bob"));
        await app.Payments.SweepAsync();
        using var copy = await ShopDatabase.CreateAsync(ShopDatabase.Sqlite);
        await copy.RestoreAsync(await shop.Database.ReadAsync());
        await using var tester = new ShopInstance(shop, database: copy);
        await DieAsync(shop, "ada", Step.Committed);

        shop.Time.Advance(PastGrace);
        await tester.Payments.SweepAsync();

        Assert.Contains(Shop.Books, tester.CalledLedgers);
        Assert.Equal("25 0", await shop.ReadWalletAsync("ada"));
        await app.Payments.SweepAsync();
        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_void_by_staff_shows_everywhere_and_is_paid_only_on_request()
    {
        await using var shop = await Shop.CreateAsync();
        var reported = new List<PaymentDifference>();
        await using var app = new ShopInstance(shop, new()
        {
            OnRefused = (refused, _, _) =>
            {
                reported.Add(refused);
                return reported.Count == 1 ? throw new TimeoutException() : Task.FromResult(false);
            },
        });
        await DieAsync(shop, "ada", Step.Committed);
        await shop.Staff.VoidAsync(Shop.Books, await shop.FindPendingAsync());

        await Assert.ThrowsAsync<AggregateException>(() => app.Payments.SweepAsync());
        await app.Payments.SweepAsync();
        await app.Payments.SweepAsync();

        Assert.Equal([ProblemCodes.AlreadyVoided, ProblemCodes.AlreadyVoided], reported.Select(one => one.Refusal!.Code));
        Assert.Equal(HealthStatus.Degraded, await app.CheckHealthAsync());
        Assert.Equal(1, ReadGauge(app, "synod.payments.refused"));
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));

        await app.Payments.RepeatAsync(Assert.Single(await app.Payments.ListRefusedAsync()));
        await app.Payments.SweepAsync();
        Assert.Equal(HealthStatus.Healthy, await app.CheckHealthAsync());
        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));
        Assert.False((await shop.Staff.SubmitAsync(Shop.Books, Ada)).IsNew);
    }

    [Fact]
    public async Task A_reservation_that_staff_have_posted_is_never_paid_again_and_can_be_dismissed()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await DieAsync(shop, "ada", Step.Committed);
        await shop.TopUpAsync("ada");
        await shop.Staff.PostAsync(Shop.Books, await shop.FindPendingAsync());
        await app.Payments.SweepAsync();
        var refused = Assert.Single(await app.Payments.ListRefusedAsync());

        await Assert.ThrowsAsync<SynodProblemException>(() => app.Payments.RepeatAsync(refused));
        await app.Payments.DismissAsync(refused);

        await Assert.ThrowsAsync<ArgumentException>(() => app.Payments.RepeatAsync(refused));
        Assert.Empty(await app.Payments.ListRefusedAsync());
        Assert.All((await shop.Database.ReadAsync()).Rows, row => Assert.Null(row.Metadata));
        Assert.Equal("25 25", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_reservation_that_staff_have_captured_in_part_is_not_repeated_in_full()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await DieAsync(shop, "ada", Step.Committed);
        await shop.TopUpAsync("ada");
        var attempt = await shop.FindPendingAsync();
        await shop.Staff.CaptureAsync(Shop.Books, new CapturePending(Shop.Id("part"), attempt, [new Amount(10)]));
        await shop.Staff.VoidAsync(Shop.Books, attempt);
        await app.Payments.SweepAsync();
        var refused = Assert.Single(await app.Payments.ListRefusedAsync());

        await Assert.ThrowsAsync<SynodProblemException>(() => app.Payments.RepeatAsync(refused));

        Assert.Equal("40 40", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_payment_whose_ledger_is_gone_is_refused_and_can_be_dismissed()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await using var dying = new ShopInstance(shop);
        var tenant = LedgerName.Parse("tenant-1");
        await shop.CreateLedgerAsync(tenant);
        await shop.TopUpAsync("ada", ledger: tenant);
        dying.DieAtFirst(Step.Committed);
        Assert.NotNull(await Record.ExceptionAsync(() => dying.BuyAsync(Ada, tenant)));
        await shop.RestoreLedgerAsync(backup: 0);

        await app.Payments.SweepAsync();

        var refused = Assert.Single(await app.Payments.ListRefusedAsync());
        Assert.Equal(ProblemCodes.LedgerNotFound, refused.Refusal!.Code);
        await app.Payments.DismissAsync(refused);
        await app.Payments.SweepAsync();
        Assert.Equal(HealthStatus.Healthy, await app.CheckHealthAsync());
    }

    [Fact]
    public async Task A_wrong_key_is_no_refusal_and_shows_as_overdue()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        await DieAsync(shop, "ada", Step.Committed);
        var forbidden = new SynodProblemException(403, new Problem("urn:synod:problem:forbidden", "Forbidden."));
        app.AtStep = step => step == Step.Request ? throw forbidden : Task.CompletedTask;
        shop.Time.Advance(PastGrace);

        await Assert.ThrowsAsync<AggregateException>(() => app.Payments.SweepAsync());

        Assert.Equal(HealthStatus.Degraded, await app.CheckHealthAsync());
        Assert.Equal((1, 1), (ReadGauge(app, "synod.payments.overdue"), ReadGauge(app, "synod.payments.sweeper.failing")));
        app.AtStep = _ => Task.CompletedTask;
        await app.Payments.SweepAsync();
        Assert.Equal(HealthStatus.Healthy, await app.CheckHealthAsync());
        Assert.Equal("0 0", await shop.ReadWalletAsync("ada"));
    }

    [Fact]
    public async Task A_command_that_only_another_member_may_give_is_refused_and_does_not_stay_due()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        app.AtStep = RefuseAsConsortium;
        await app.SubmitAsync(Shop.RefundOf("ada"));

        await app.Payments.SweepAsync();

        Assert.Equal(ProblemCodes.NotYours, Assert.Single(await app.Payments.ListRefusedAsync()).Refusal!.Code);
    }

    [Fact]
    public async Task Pay_is_refused_by_name_in_a_consortium()
    {
        await using var shop = await Shop.CreateAsync();
        await using var app = new ShopInstance(shop);
        app.AtStep = RefuseAsConsortium;

        var refused = await Assert.ThrowsAsync<NotSupportedException>(() => app.BuyAsync(Ada));

        Assert.Contains("SubmitAfterCommit", refused.Message, StringComparison.Ordinal);
    }

    private static Task RefuseAsConsortium(Step step) => step == Step.Request
        ? throw new SynodProblemException(403, new Problem("urn:synod:problem:" + ProblemCodes.NotYours, "Not yours."))
        : Task.CompletedTask;

    private static async Task DieAsync(Shop shop, string customer, Step step)
    {
        await using var dying = new ShopInstance(shop);
        await shop.TopUpAsync(customer);
        dying.DieAtFirst(step);
        Assert.NotNull(await Record.ExceptionAsync(() => dying.BuyAsync(Shop.PaymentOf(customer))));
    }

    private static int ReadGauge(ShopInstance app, string name)
    {
        var value = -1;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == name && instrument.Meter.Scope == app.Services.GetRequiredService<IMeterFactory>())
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<int>((_, measured, _, _) => value = measured);
        listener.Start();
        listener.RecordObservableInstruments();
        return value;
    }
}
