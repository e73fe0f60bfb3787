using Synod.Client;
using Synod.Ledger;
using static Synod.Benchmarks.Features.FeatureBooks;

namespace Synod.Benchmarks.Features;

/// <summary>The rows of requests with many items. They have ten times as many at ten times the size.</summary>
internal static class BatchFeatures
{
    private const int Items = 50;

    public static Feature[] All { get; } =
    [
        new("batch: a list of payments", "SubmitTransactions")
        {
            Grows = true,
            Before = t => Task.FromResult(t.Commands = Payments(t)),
            Http = t => t.Post("transactions", t.Commands.Cast<SubmitTransaction>().Select(CommandJson.Of)),
            Client = t => t.Client.SubmitManyAsync(t.Ledger, [.. t.Commands.Cast<SubmitTransaction>()]),
            Grain = t => t.Grain.SubmitAsync(t.Commands, default),
        },
        Batch("batch: payments", Payments) with { Cli = t => $"batch {t.New}.json" },
        Batch("batch: payments, previewed", OnOneShard, preview: true),
        Batch("batch: payments, atomic", OnOneShard, atomic: true),
        Batch("batch: open accounts", t => t.Books.Many(Items, n => Open(AccountId.Parse($"{t.New}:{n}")))),
        Batch("batch: reservations", Reservations),
        Batch("batch: post reservations", t => t.Books.Many(Items, n => new PostPending(IdOf(t, n), null)), Reservations),
        Batch("batch: void reservations", t => t.Books.Many(Items, n => new VoidPending(IdOf(t, n))), Reservations),
        Batch(
            "batch: reverse payments",
            t => t.Books.Many(Items, n => new ReverseTransaction(TransactionId.Parse($"{t.New}-{n}-back"), IdOf(t, n))),
            Payments),
        Batch(
            "batch: captures of one reservation",
            t => t.Books.Many(10, n => new CapturePending(IdOf(t, n), t.NewId, [new Amount(1)])),
            t => [t.Books.Move(t.New, Cash, Seller) with { Pending = new PendingTerms(TimeoutSeconds: 86_400) }]),
        Batch("batch: refused payments", t => t.Books.Many(10, n => t.Books.Move($"{t.New}-{n}", EmptyWallet(n), EmptyWallet(n + 7)))) with
        {
            IsRefused = true,
        },
    ];

    /// <param name="earlier">The commands that must succeed before the batch.</param>
    private static Feature Batch(
        string name, Func<Turn, Command[]> commands, Func<Turn, Command[]>? earlier = null, bool atomic = false, bool preview = false) =>
        new(name, "SubmitBatch")
        {
            Grows = true,
            Before = async t =>
            {
                await t.SubmitAsync(earlier?.Invoke(t) ?? []);
                t.Commands = commands(t);
                await File.WriteAllTextAsync(t.PathOf($"{t.New}.json"), CommandJson.Batch(t.Commands, atomic, preview).ToJsonString());
            },
            Http = t => t.Post("batches", CommandJson.Batch(t.Commands, atomic, preview)),
            Client = t => t.Client.SubmitBatchAsync(t.Ledger, t.Commands, atomic, preview).IncludingFailures(),
            Grain = t => t.Grain.SubmitBatchAsync(t.Commands, atomic, preview, default),
        };

    private static TransactionId IdOf(Turn t, int item) => TransactionId.Parse($"{t.New}-{item}");

    private static Command[] Payments(Turn t) => t.Books.Many<Command>(Items, n => t.Books.Pay($"{t.New}-{n}"));

    private static Command[] OnOneShard(Turn t) =>
        t.Books.Many<Command>(Items, n => t.Books.Move($"{t.New}-{n}", t.Books.DrawCustomerOnShardOf(Shop), Shop));

    private static Command[] Reservations(Turn t) => t.Books.Many<Command>(Items, n => t.Books.Reserve($"{t.New}-{n}", Fees));
}
