namespace Synod.Import;

/// <summary>
/// Chooses the advice in a message by its reader: the CLI's user types options, and the console's user fills in a form. Like a culture,
/// the choice flows with the asynchronous call. The default is the CLI.
/// </summary>
internal static class Wording
{
    private static readonly AsyncLocal<bool> IsForForm = new();

    /// <summary>The advice to let Synod find a mapping anew, as a clause.</summary>
    public static string SuggestAgain => Of(cli: "run --suggest on this file", form: "choose this file again without a mapping");

    /// <summary>The text for the present reader.</summary>
    /// <param name="cli">It may name options and commands.</param>
    /// <param name="form">It names the console's fields and buttons, and no option.</param>
    public static string Of(string cli, string form) => IsForForm.Value ? form : cli;

    /// <summary>Runs work whose messages are for a form.</summary>
    public static async Task<T> ForFormAsync<T>(Func<Task<T>> work)
    {
        // The value ends with this method, because it is asynchronous.
        IsForForm.Value = true;
        return await work();
    }
}
