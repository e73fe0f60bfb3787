using System.Text.Json;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using Synod.Engine.Ports;
using Synod.Gateway;
using Synod.Ledger;
using Synod.Runtime;

namespace Synod.Server.Shared;

/// <summary>
/// Verifies tokens with the keys that their provider publishes. It fetches them at the start, retrying until the provider answers, and
/// later as often as ASP.NET Core does: every twelve hours, and when a token names a key that is new.
/// </summary>
internal sealed partial class TokenVerifier : BackgroundService, ITokenVerifier
{
    private static readonly TimeSpan UntilAskedAgain = TimeSpan.FromSeconds(10);

    private readonly ProviderOptions _options;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly JsonWebTokenHandler _handler = new();
    private readonly TokenValidationParameters _parameters;
    private readonly TaskCompletionSource _asked = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TroubleGauge _gauge;
    private volatile bool _isKnown;
    private volatile string? _warning;

    public TokenVerifier(ProviderOptions options, TimeProvider time, ILogger<TokenVerifier> log)
    {
        _options = options;
        _time = time;
        _log = log;
        _gauge = new TroubleGauge(BackgroundWork.Tokens, () => _warning);

        // Only the options of ASP.NET Core's handler are used. The handler itself would run for every request, even those with keys.
        var bearer = new JwtBearerOptions
        {
            Authority = options.Issuer,
            Audience = options.Audience,
            RequireHttpsMetadata = options.Issuer.StartsWith(Uri.UriSchemeHttps, StringComparison.OrdinalIgnoreCase),
            BackchannelTimeout = Timeouts.TokenProvider,
        };
        new JwtBearerPostConfigureOptions().PostConfigure(JwtBearerDefaults.AuthenticationScheme, bearer);
        _parameters = bearer.TokenValidationParameters;
        _parameters.ConfigurationManager = (BaseConfigurationManager)bearer.ConfigurationManager!;

        // A token of another issuer also has an unknown key, and the wrong issuer is the more helpful error.
        _parameters.ValidateSignatureLast = true;
        _parameters.IncludeTokenOnFailedValidation = true;
    }

    /// <inheritdoc/>
    public string? Warning => _warning;

    /// <inheritdoc/>
    public override void Dispose()
    {
        _gauge.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    public async ValueTask<(Caller? Caller, Problem? Problem)> VerifyAsync(string token, CancellationToken cancellationToken)
    {
        await _asked.Task.WaitAsync(cancellationToken);
        if (!_isKnown)
        {
            return (null, new Problem(
                ProblemType.Starting,
                    $"Tokens cannot be verified until their provider '{_options.Issuer}' responds. API keys still work."));
        }

        var result = await _handler.ValidateTokenAsync(token, _parameters);
        return result.IsValid
            ? CallerOf((JsonWebToken)result.SecurityToken)
            : (null, new Problem(ProblemType.Unauthorized, Describe(result)));
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!_isKnown)
        {
            try
            {
                await _parameters.ConfigurationManager.GetBaseConfigurationAsync(stoppingToken);
                _isKnown = true;
                _warning = null;
            }
            catch (InvalidOperationException e)
            {
                _warning =
                    $"No token is accepted, because the provider '{_options.Issuer}' does not answer: {e.GetBaseException().Message}";
                LogProviderAway(_log, _options.Issuer, e.GetBaseException().Message);
            }

            _asked.TrySetResult();
            if (!_isKnown)
            {
                await Task.Delay(UntilAskedAgain, _time, stoppingToken);
            }
        }
    }

    private static string Describe(TokenValidationResult result) => result.Exception switch
    {
        SecurityTokenExpiredException expired => $"The token has expired at {Timestamp.From(expired.Expires)}. Get a new one.",
        SecurityTokenNotYetValidException early => $"The token is not valid before {Timestamp.From(early.NotBefore)}.",
        SecurityTokenInvalidIssuerException other => $"The token is from another issuer, '{other.InvalidIssuer}'.",
        SecurityTokenInvalidAudienceException =>
            $"The token is for another audience, '{string.Join("', '", ((JsonWebToken)result.TokenOnFailedValidation).Audiences)}'.",
        SecurityTokenInvalidSignatureException => "The token is not signed by its issuer.",
        SecurityTokenNoExpirationException => "The token has no expiry time.",
        _ => "The credential is neither an API key nor a well-formed token.",
    };

    private (Caller? Caller, Problem? Problem) CallerOf(JsonWebToken token)
    {
        // Some providers give a program's own token only a client id, and no subject (RFC 9068, section 2.2).
        if ((TextOf(token, JwtRegisteredClaimNames.Sub) ?? TextOf(token, "client_id")) is not { } subject)
        {
            return (null, new Problem(ProblemType.Unauthorized, "The token has no subject, so it does not identify a caller."));
        }

        var may = new List<Permission>();
        using var claims = JsonDocument.Parse(Base64UrlEncoder.DecodeBytes(token.EncodedPayload));
        foreach (var word in ClaimPath.WordsOf(claims.RootElement, _options.Claim))
        {
            // A token may also name permissions of other services: those are ignored.
            if (Permission.TryParse(word, out var permission, out _))
            {
                may.Add(permission);
            }
        }

        // The validation allows for clock skew. A token that names the end of time must not overflow.
        var skew = _parameters.ClockSkew;
        var expiry = new DateTimeOffset(token.ValidTo.Ticks, TimeSpan.Zero);
        var until = expiry < DateTimeOffset.MaxValue - skew ? expiry + skew : DateTimeOffset.MaxValue;
        return may.Count > 0
            ? (new Caller(subject, new ValueList<Permission>(may), CallerKind.Token) { AcceptedUntil = until }, null)
            : (null, new Problem(
                ProblemType.Forbidden, $"The token of '{subject}' has no permission for this service in its claim '{_options.Claim}'."));
    }

    private static string? TextOf(JsonWebToken token, string claim) =>
        token.TryGetPayloadValue<string>(claim, out var text) && text.Length > 0 ? text : null;

    /// <seealso href="docs/operate/runbooks.md#the-identity-provider-does-not-answer"/>
    [LoggerMessage(
        EventId = 2805, Level = LogLevel.Warning,
        Message = "Only API keys are accepted, because the signing keys of the provider '{Issuer}' cannot be loaded: {Reason}")]
    private static partial void LogProviderAway(ILogger log, string? issuer, string reason);
}
