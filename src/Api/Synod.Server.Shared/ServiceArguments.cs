using System.CommandLine;
using Synod.Engine.Ports;
using Synod.Hosting;

namespace Synod.Server.Shared;

/// <summary>The part of a command line that sets <see cref="ServiceOptions"/>.</summary>
/// <param name="make">Makes each option.</param>
/// <param name="always">Makes those of <see cref="AlwaysFromVariables"/>.</param>
internal sealed class ServiceArguments(OptionMaker make, OptionMaker always)
{
    private readonly Option<string?> _publicUrl = make.Text(
        "--public-url", "URL", "The URL at which clients reach this process through a proxy, such as https://ledger.example.com.");

    private readonly Option<string?> _certificate = make.Path(
        "--certificate", "FILE",
        "The TLS certificate for HTTPS addresses in --urls and for --gateway-port, a PEM file. It is reloaded when it changes.");

    private readonly Option<string?> _certificateKey = make.Path(
        "--certificate-key", "FILE", "The TLS certificate's private key, a PEM file. Default: the --certificate file.");

    private readonly Option<bool> _privateWebhooks = make.Flag(
        "--private-webhooks",
        "Allow webhooks to use plain HTTP and any address, including loopback and private networks.");

    // A single server reads this variable too: to ignore it would leave the service open to every caller.
    private readonly Option<string?> _firstKey = always.Text(
        "--first-key", "HASH",
        "The SHA-256 hash of the first administrator API key, in hex. Used only if the service has never had a key.");

    private readonly Option<bool> _open = make.Flag(
        "--open",
        "Give every caller full access while the service has no API key. "
        + "Default: it then serves only this machine, and nobody with --public-url.");

    private readonly Option<string?> _issuer = make.Text(
        "--issuer", "URL",
        "The HTTPS URL of an OpenID Connect provider whose tokens are accepted as well as API keys. Must be the same on all silos.");

    private readonly Option<string?> _audience = make.Text("--audience", "NAME", "The audience that tokens from --issuer must name.");

    private readonly Option<string?> _permissionsClaim = make.Text(
        "--permissions-claim", "NAME",
        "The token claim that lists permissions, such as roles or realm_access.roles. Required with --issuer.");

    private readonly Option<bool> _noConsole = make.Flag("--no-console", "Serve only the API, without the web console.");

    private readonly Option<string?> _consoleClientId = make.Text(
        "--console-client-id", "ID", "The id of the public client at --issuer that the console uses to sign users in.");

    private readonly Option<string?> _consoleScope = make.Text(
        "--console-scope", "SCOPES", "The OAuth scopes that the console requests, separated by spaces. Default: openid.");

    private readonly Option<int?> _rateLimit = make.Number(
        "--rate-limit", "The maximum requests per second from each caller to this process. Default: unlimited.");

    private readonly Option<int?> _transactionRate = make.Number(
        "--transaction-rate",
        "The maximum transactions and other items per second from each caller to this process, unless its key has a rate. "
        + "Default: unlimited.");

    private readonly Option<int?> _maxReaders = make.Number(
        "--max-readers", "The maximum number of event streams and waiting reads in this process. Default: 1024.");

    private readonly Option<string?> _witnesses = make.Path(
        "--witnesses", "FILE", "The policy file that names witnesses, and the logs that they cosign. It is reloaded when it changes.");

    private readonly Option<string?> _indexBlobs = make.Text(
        "--index-blobs", "CONNECTION",
        "With --store, keep the index in Azure Blob Storage: a connection string, UseDevelopmentStorage=true, or an HTTPS address. "
        + "On PostgreSQL, a postgres:// URL, by default that of the only --store.");

    private readonly Option<Failover?> _storeFailover = make.Choice<Failover>(
        "--store-failover",
        "On PostgreSQL, lossless declares that only synchronous replicas are promoted, so that a failover needs no 'synod store confirm'. "
        + "The database keeps the value. Default: the stored one, at first confirm.");

    // A single server reads this variable too, so that an orchestrator can set it without changing the command line.
    private readonly Option<bool> _mustExist = always.Flag(
        "--must-exist", "Refuse to create a store, even with --create. Set it after the first start if the process cannot remember it.");

    private readonly Option<bool> _create = always.Flag(
        "--create", "Create a store although the process has no lasting folder to remember it. Pass it only at the first start.");

    private readonly Option<int?> _indexCacheMib = make.Number(
        "--index-cache-mib",
        "With --index-blobs: the size limit of the cache in --data. "
        + "At least 16, and 2048 by default. With only --store: warn if the index is larger.");

    private readonly Option<int?> _warnDiskFree = make.Percent(
        "--warn-disk-free", "Warn when less than this percentage of a disk is free, or never with 0. Default: 10.");

    private readonly Option<TimeSpan?> _warnBackupAge = make.Duration(
        "--warn-backup-age", "Warn when there is no backup, or the last one is older than this, such as 90m or 2d. Default: never.");

    private readonly Option<TimeSpan?> _deletionGrace = make.ShardDuration(
        "--deletion-grace", "How long a deleted ledger stays sealed before it can be purged. Must be the same on all silos. Default: 30d.",
        grace => new ShardOptions { DeletionGrace = grace });

    private readonly Option<TimeSpan?> _sleepAfter = make.ShardDuration(
        "--sleep-after", "Let a ledger sleep after this long without a call, such as 10m. Its next call wakes it. Default: never.",
        idle => new ShardOptions { SleepAfter = idle });

    private readonly Option<int?> _maxFormat = make.ShardNumber(
        "--max-format",
        "Refuse features that would raise the store's format above this, so that a rollback stays possible: 12 for version 2.0. "
        + "Among silos the lowest counts. Default: no limit.",
        format => new ShardOptions { MaxFormat = format });

    private readonly Option<int?> _stateLimitMib = make.ShardNumber(
        "--state-limit-mib",
        "The most memory for the accounts, pending transactions and grants of all ledgers in this process, or 0 for no limit. "
        + "Default: half of the heap.",
        limit => new ShardOptions { StateLimitMib = limit });

    private readonly Option<LogFormat> _log = make.Format("--log", "The log format: text or JSON.");

    /// <summary>Makes the options of a service. <see cref="AlwaysFromVariables"/> read the process's variables.</summary>
    public ServiceArguments(OptionMaker make)
        : this(make, new OptionMaker(Environment.GetEnvironmentVariable))
    {
    }

    private enum Failover
    {
        Lossless,
        Confirm,
    }

    /// <summary>The options, in the order of the help text.</summary>
    public IReadOnlyList<Option> All =>
    [
        _publicUrl, _certificate, _certificateKey, _privateWebhooks, _firstKey, _open, _issuer, _audience, _permissionsClaim, _noConsole,
        _consoleClientId, _consoleScope, _rateLimit, _transactionRate, _maxReaders, _witnesses, _indexBlobs, _indexCacheMib,
        _storeFailover, _mustExist, _create, _warnDiskFree, _warnBackupAge, _deletionGrace, _sleepAfter, _maxFormat, _stateLimitMib,
        _log,
    ];

    /// <summary>The options whose environment variables every process reads.</summary>
    public IReadOnlyList<Option> AlwaysFromVariables => [_firstKey, _mustExist, _create];

    /// <summary>Adds their values to other options.</summary>
    public T Read<T>(ParseResult parsed, T others)
        where T : ServiceOptions => others with
        {
            PublicUrl = parsed.GetValue(_publicUrl),
            Certificate = parsed.GetValue(_certificate),
            CertificateKey = parsed.GetValue(_certificateKey),
            AllowsPrivateWebhooks = parsed.GetValue(_privateWebhooks),
            FirstKey = parsed.GetValue(_firstKey)?.Trim().ToLowerInvariant(),
            IsOpen = parsed.GetValue(_open),
            Issuer = parsed.GetValue(_issuer),
            Audience = parsed.GetValue(_audience),
            PermissionsClaim = parsed.GetValue(_permissionsClaim),
            HasConsole = !parsed.GetValue(_noConsole),
            ConsoleClientId = parsed.GetValue(_consoleClientId),
            ConsoleScope = parsed.GetValue(_consoleScope),
            RateLimit = parsed.GetValue(_rateLimit),
            TransactionRate = parsed.GetValue(_transactionRate),
            MaxReaders = parsed.GetValue(_maxReaders),
            Witnesses = parsed.GetValue(_witnesses),
            IndexBlobs = parsed.GetValue(_indexBlobs),
            IndexCacheMib = parsed.GetValue(_indexCacheMib),
            LosslessFailover = parsed.GetValue(_storeFailover) is { } failover ? failover == Failover.Lossless : null,
            MustExist = parsed.GetValue(_mustExist),
            Create = parsed.GetValue(_create),
            WarnAt = new WarningThresholds
            {
                DiskFreePercent = parsed.GetValue(_warnDiskFree) ?? others.WarnAt.DiskFreePercent,
                BackupAge = parsed.GetValue(_warnBackupAge),
            },
            DeletionGrace = parsed.GetValue(_deletionGrace) ?? others.DeletionGrace,
            SleepAfter = parsed.GetValue(_sleepAfter),
            MaxFormat = parsed.GetValue(_maxFormat),
            StateLimitMib = parsed.GetValue(_stateLimitMib),
            Log = parsed.GetValue(_log),
        };
}
