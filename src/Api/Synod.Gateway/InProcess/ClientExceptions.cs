using Synod.Client;
using Synod.Gateway;
using Problem = Synod.Client.Problem;

namespace Synod.Embedded;

/// <summary>The ledger's refusals and failures as the exceptions that a client over HTTP throws.</summary>
internal static class ClientExceptions
{
    /// <summary>The client's exception for an exception of the runtime; null if it has no counterpart.</summary>
    public static SynodException? Of(Exception exception) => exception switch
    {
        SynodException known => known,
        OutcomeUnknownException => new SynodOutcomeUnknownException(exception.Message, exception),
        UnavailableException or LedgerNotFoundException or NotYetException or RefusedException or HistoryLostException
            or UpgradeIncompleteException or ProblemException => Of(ProblemMapper.ProblemOf(exception)),
        _ => null,
    };

    /// <summary>The outcome of one item of a batch.</summary>
    public static ItemResult Item(string id, CommandResult result) => result switch
    {
        CommandResult.Done { Place: var place } => new(id, ProblemMapper.StatusOf(result), place.Shard, place.Height, place.Index),
        CommandResult.Previewed preview => new(id, ProblemMapper.StatusOf(result))
        {
            Transfers = preview.Transfers,
            Balances = [.. preview.Accounts.Select(ResponseMapper.BalanceOf)],
            GrantChanges = ResponseMapper.GrantChangesOf(preview),
            Lapses = ResponseMapper.LapsesOf(preview),
        },
        _ => Item(id, ProblemMapper.ProblemOf(result)!),
    };

    /// <summary>Refuses a malformed item.</summary>
    public static ItemResult Malformed(string id, string problem) =>
        Item(id, new Gateway.Problem(ProblemType.MalformedRequest, problem));

    /// <summary>Throws the same "malformed" refusal that a client gets over HTTP.</summary>
    /// <exception cref="SynodProblemException">There is a problem.</exception>
    public static void ThrowIfMalformed(string? problem)
    {
        if (problem is not null)
        {
            throw Of(new Gateway.Problem(ProblemType.MalformedRequest, problem));
        }
    }

    /// <summary>True if a repeat in this process may succeed.</summary>
    public static bool IsPassing(SynodException failure) => failure
        is SynodOutcomeUnknownException
        or SynodProblemException
        {
            Problem.Code: ProblemCodes.Overloaded or ProblemCodes.NoQuorum or ProblemCodes.Starting or ProblemCodes.TransactionUndecided,
        };

    private static ItemResult Item(string id, Gateway.Problem problem) => new(
        id, problem.Type.Status,
        Problem: new Problem(problem.Type.Urn, problem.Type.Title, null, problem.Detail)
        {
            ReplacedBy = problem.ReplacedBy,
            Remaining = problem.Remaining,
            DebitLimit = problem.DebitLimit,
        });

    /// <summary>The exception for a problem.</summary>
    public static SynodProblemException Of(Gateway.Problem problem) => new(
        problem.Type.Status,
        new Problem(problem.Type.Urn, problem.Type.Title, problem.Type.Status, problem.Detail)
        {
            Errors = problem.Errors?.Select(error => new ProblemError(error.Path, error.Message)).ToArray(),
            Item = problem.Item,
            After = problem.After,
            Processes = problem.Processes,
            ReplacedBy = problem.ReplacedBy,
            Remaining = problem.Remaining,
            DebitLimit = problem.DebitLimit,
        });
}
