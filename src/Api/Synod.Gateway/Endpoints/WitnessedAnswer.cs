using Microsoft.AspNetCore.Http;

namespace Synod.Gateway;

/// <summary>
/// A receipt or a statement that waits for its cosignatures. Meanwhile it holds neither the text nor a turn (<see cref="AnswerTurns"/>), so
/// absent witnesses hold up no other reader.
/// </summary>
internal sealed class WitnessedAnswer(GatewayCall call, LedgerName ledger, ProveWitnessed query, int status) : IResult
{
    /// <summary>The answer with a file as it is, or witnessed.</summary>
    public static IResult If(bool isWitnessed, GatewayCall call, LedgerName ledger, string file, int status = StatusCodes.Status200OK) =>
        isWitnessed ? new WitnessedAnswer(call, ledger, ProveWitnessed.Of(file), status) : Answers.Text(file, status);

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        call.Turn.End();
        var newest = query.Newest();
        var proof = await call.RunUntilStopAsync(ledger, newest);
        if (proof.File is not null && newest.Count < query.Count)
        {
            proof = await call.RunInTurnAsync(ledger, query);
        }

        var file = proof.File ?? throw new ProblemException(Problem.Malformed([new InputError("query.witnessed", proof.Problem!)]));
        await Answers.Text(file, status).ExecuteAsync(httpContext);
    }
}
