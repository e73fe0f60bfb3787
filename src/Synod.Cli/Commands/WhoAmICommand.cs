using Synod.Client;

namespace Synod.Cli;

/// <summary><c>synod whoami</c>: the name and the permissions of the key or token that commands send.</summary>
internal static class WhoAmICommand
{
    public static Command Build(CommonOptions options) =>
        options.Online(new Command("whoami", "Show the name, permissions and author id of your key or token, and the token issuer."))
            .Does(options, async session =>
            {
                // First, so that a caller without a token learns where to get one.
                if (await session.Client.ReadProviderAsync(session.Cancel) is { } provider)
                {
                    session.Output.Note($"The service accepts tokens from {provider.Issuer} for the audience '{provider.Audience}'.");
                }

                var caller = await session.Client.ReadCallerAsync(session.Cancel);
                session.Output.Result(caller, SynodJson.Default.CallerDetails, console => console.WriteFields(
                    ("caller", caller.Name is null ? "anyone: the service has no keys" : $"{caller.Kind} {caller.Name}"),
                    ("may", string.Join(", ", caller.May)),
                    ("author", caller.Author)));
            });
}
