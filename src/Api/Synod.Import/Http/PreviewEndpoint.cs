using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Synod.Client;
using Synod.Embedded;
using Synod.Engine.Hosts;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Import;
using Synod.Runtime;
using Problem = Synod.Gateway.Problem;

namespace Synod.Server.Previews;

/// <summary>
/// The previews of a bank's file (docs/reference/api/imports.md). They write nothing.
/// </summary>
public static class PreviewEndpoint
{
    private const string RoomNeeded = "A preview needs about 200 MB of temporary space.";

    // Each preview keeps its upload and its answer in temporary files. Only one is processed at a time, so previews use one core at most.
    private const int MaxUnderWay = 8;

    /// <summary>Adds the previews of an import and of a reconciliation to an application that has the gateway.</summary>
    public static void MapImportPreview(this WebApplication app)
    {
        var parts = GatewayParts.From(app.Services);
        var places = new SemaphoreSlim(MaxUnderWay);
        var turn = new SemaphoreSlim(1);
        Map(PreviewWork.OfImport, "PreviewImport", "Shows what an import of a bank's file would do").Produces<ImportPreview>();
        Map(PreviewWork.OfReconciliation, "PreviewReconciliation", "Matches a bank's file with the books").Produces<Reconciliation>();

        RouteHandlerBuilder Map(PreviewKind kind, string id, string summary) => app
            .MapPost(kind.Route, (string ledger, GatewayCall call) => AnswerAsync(kind, ledger, call, places, turn))
            .WithMetadata(parts, kind)
            .Document(new()
            {
                Id = id,
                Tag = "Transactions",
                Summary = summary + ", and writes nothing",
                Right = Right.Write,
                Problems = [ProblemType.LedgerNotFound, ProblemType.RequestTimeout, ProblemType.TooLarge, ProblemType.UnsupportedMediaType],
            });
    }

    /// <summary>Answers a request for a preview in an application without the gateway, whose only caller is the machine's user.</summary>
    /// <exception cref="SynodException">The ledger cannot be read.</exception>
    internal static async Task AnswerLocallyAsync(
        HttpContext http, PreviewKind kind, ISynodClient client, ImportLedger ledger, TimeProvider time)
    {
        try
        {
            using var scratch = new ScratchFiles(Path.GetTempPath(), RoomNeeded, http.RequestAborted);
            var form = await PreviewForm.ReadAsync(http.Request, kind.Options, scratch, http.RequestAborted);
            var answer = await new PreviewWork(form, scratch, client, ledger, time.GetUtcNow(), http.RequestAborted).WriteAsync(kind);
            http.Response.ContentType = Answers.JsonType;
            foreach (var part in answer)
            {
                await part.CopyToAsync(http.Response.Body, http.RequestAborted);
            }
        }
        catch (ProblemException e)
        {
            await new ProblemAnswer(ProblemMapper.ProblemOf(e)).ExecuteAsync(http);
        }
    }

    private static async Task AnswerAsync(PreviewKind kind, string ledger, GatewayCall call, SemaphoreSlim places, SemaphoreSlim turn)
    {
        var name = call.Path.Ledger(ledger);
        if (await call.FindListedAsync(name) is not { } listed)
        {
            throw new ProblemException(new Problem(ProblemType.LedgerNotFound, $"There is no ledger '{name}'."));
        }

        if (!await places.WaitAsync(0, call.Http.RequestAborted))
        {
            throw new ProblemException(new Problem(ProblemType.Overloaded,
                $"{MaxUnderWay} previews are already running. Try again shortly."));
        }

        using var limit = new CancellationTokenSource(call.Options.BodyTimeout, call.Time);
        var late = Problem.TooSlow;
        try
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, call.Http.RequestAborted);
            using var scratch = new ScratchFiles(Path.GetTempPath(), RoomNeeded, end.Token);
            var form = await PreviewForm.ReadAsync(call.Http.Request, kind.Options, scratch, end.Token);
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            var books = new ImportLedger(name, LedgerCalendars.Of(name, [listed]));
            var work = new PreviewWork(form, scratch, ClientOf(call), books, call.Time.GetUtcNow(), end.Token);
            await turn.WaitAsync(end.Token);
            IReadOnlyList<Stream> answer;
            try
            {
                call.ThrowIfRevoked();
                late = new Problem(
                    ProblemType.TooLarge,
                    $"The file takes longer than {Timeouts.ImportPreview.TotalSeconds} seconds to read. "
                    + "Use the CLI, which has no time limit.");
                limit.CancelAfter(Timeouts.ImportPreview);

                // This computes for seconds, so it gets its own thread. On a pool thread it would hold up other requests.
                answer = await Task.Factory.StartNew(
                    () => work.WriteAsync(kind), end.Token, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();
                limit.CancelAfter(Timeout.InfiniteTimeSpan);
            }
            finally
            {
                turn.Release();
            }

            await SendAsync(call.Http, answer);
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new ProblemException(late);
        }
        catch (SynodProblemException failed)
        {
            throw new ProblemException(new Problem(ProblemType.All.First(type => type.Urn == failed.Type), failed.Detail));
        }
        finally
        {
            places.Release();
        }
    }

    // It checks no rights: the route's right to write includes the right to read the whole ledger.
    private static SynodClient ClientOf(GatewayCall call) => EmbeddedClient.Create(
        new OpenLedgers(call.Http.RequestServices.GetRequiredService<ILedgerService>()),
        new SynodClientOptions { Retry = new() { MaxAttempts = 1 } }, call.Options);

    private static async Task SendAsync(HttpContext httpContext, IReadOnlyList<Stream> answer)
    {
        // The answer is in files, and only a piece of it is in memory.
        var length = answer.Sum(part => part.Length);
        if (length > BodyLimits.SmallBody && !GatewayParts.BodiesOf(httpContext).Lease(httpContext).TryGrowTo(AnswerWriter.BytesPerFlush))
        {
            throw new ProblemException(GatewayParts.BodiesOf(httpContext).Exhausted);
        }

        httpContext.Response.ContentType = Answers.JsonType;
        httpContext.Response.ContentLength = length;
        using var writer = new AnswerWriter(httpContext);
        foreach (var part in answer)
        {
            for (int read; (read = part.Read(writer.GetSpan(1 << 14))) > 0;)
            {
                writer.Advance(read);
                if (writer.IsFull)
                {
                    await writer.FlushAsync();
                }
            }
        }

        await writer.FlushAsync();
    }

    private sealed record OpenLedgers(ILedgerService Ledgers) : ILedgerHost
    {
        public ValueTask<ILedgerService> OpenedAsync(CancellationToken cancellationToken) => new(Ledgers);
    }
}
