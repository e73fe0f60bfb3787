using System.CommandLine;
using Synod.Telemetry;

namespace Synod.Serving;

/// <summary>The part of a command line that sets <see cref="ServiceOptions"/>.</summary>
/// <param name="make">Makes each option.</param>
internal sealed class ServiceArguments(OptionMaker make)
{
    private readonly Option<string?> _publicUrl = make.Text(
        "--public-url", "The address at which callers reach this process, if a proxy is in front of it: https://ledger.example.com.");

    private readonly Option<string?> _certificate = make.Path(
        "--certificate", "The certificate of https addresses in --urls, a PEM file. It is read again when it changes.");

    private readonly Option<string?> _certificateKey = make.Path(
        "--certificate-key", "The certificate's private key, a PEM file; by default it is in the file of --certificate.");

    private readonly Option<bool> _privateWebhooks = make.Flag(
        "--private-webhooks",
        "Let webhooks send to every address, and over http: to this machine, and to networks that only it can reach.");

    // A single server reads this variable too: to ignore it would leave the service open to every caller.
    private readonly Option<string?> _firstKey = new OptionMaker(Environment.GetEnvironmentVariable).Text(
        "--first-key", "The SHA-256 of an administrator's key, in hex: a service that has never had a key starts with this one.");

    private readonly Option<string?> _issuer = make.Text(
        "--issuer", "The OpenID Connect provider whose tokens callers may send beside keys, an https address; the same on all silos.");

    private readonly Option<string?> _audience = make.Text("--audience", "The audience that the provider's tokens for this service name.");

    private readonly Option<string?> _permissionsClaim = make.Text(
        "--permissions-claim", "The claim of a token that names permissions, such as roles or realm_access.roles; scope by default.");

    private readonly Option<bool> _noConsole = make.Flag("--no-console", "Serve the API alone, without the web console.");

    private readonly Option<string?> _consoleClientId = make.Text(
        "--console-client-id", "The id of a public client at the --issuer, as which the console signs people in.");

    private readonly Option<string?> _consoleScope = make.Text(
        "--console-scope", "The scopes that the console asks for, with blanks between them; openid by default.");

    private readonly Option<int?> _rateLimit = make.Number(
        "--rate-limit", "How many requests a caller may send to this process in a second; any number by default.");

    private readonly Option<string?> _witnesses = make.Path(
        "--witnesses", "The policy file that names witnesses, and the logs that they cosign. It is read again when it changes.");

    private readonly Option<LogFormat> _log = make.Format("--log", "How the log is written: as text, or in JSON.");

    /// <summary>The options, in the order of the help text.</summary>
    public IReadOnlyList<Option> All =>
    [
        _publicUrl, _certificate, _certificateKey, _privateWebhooks, _firstKey, _issuer, _audience, _permissionsClaim, _noConsole,
        _consoleClientId, _consoleScope, _rateLimit, _witnesses, _log,
    ];

    /// <summary>Adds their values to other options.</summary>
    public T Read<T>(ParseResult parsed, T others)
        where T : ServiceOptions => others with
        {
            PublicUrl = parsed.GetValue(_publicUrl),
            Certificate = parsed.GetValue(_certificate),
            CertificateKey = parsed.GetValue(_certificateKey),
            AllowsPrivateWebhooks = parsed.GetValue(_privateWebhooks),
            FirstKey = parsed.GetValue(_firstKey)?.Trim().ToLowerInvariant(),
            Issuer = parsed.GetValue(_issuer),
            Audience = parsed.GetValue(_audience),
            PermissionsClaim = parsed.GetValue(_permissionsClaim),
            HasConsole = !parsed.GetValue(_noConsole),
            ConsoleClientId = parsed.GetValue(_consoleClientId),
            ConsoleScope = parsed.GetValue(_consoleScope),
            RateLimit = parsed.GetValue(_rateLimit),
            Witnesses = parsed.GetValue(_witnesses),
            Log = parsed.GetValue(_log),
        };
}
