namespace Synod.Cli;

/// <summary>A question to a person at a terminal, before a command does something that may not be meant.</summary>
internal static class Question
{
    /// <summary>False in a script and with <c>--json</c>, where nothing is asked.</summary>
    public static bool CanAsk(this CommandSession session) => session.Host is { IsScript: false, In: not null } && !session.Output.IsJson;

    /// <summary>Asks, and returns true only for the answer yes. Call it only if <see cref="CanAsk"/> is true.</summary>
    public static async Task<bool> ConfirmAsync(this CommandSession session, string question)
    {
        await session.Host.Error.WriteAsync($"{question} [y/N] ");

        // The console's own ReadLineAsync blocks, and would ignore Ctrl+C.
        var answer = await Task.Run(session.Host.In!.ReadLine, session.Cancel).WaitAsync(session.Cancel);
        return answer?.Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
