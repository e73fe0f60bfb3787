namespace Synod.Storage.Sqlite;

/// <summary>The rules by which a process starts on a data directory that is empty, copied or set back.</summary>
public sealed record DirectoryRules
{
    /// <inheritdoc cref="SynodOptions.MustExist"/>
    public bool MustExist { get; init; }

    /// <inheritdoc cref="SynodOptions.Create"/>
    public bool Create { get; init; }

    /// <inheritdoc cref="SynodOptions.AcceptCopy"/>
    public string? AcceptCopy { get; init; }

    /// <summary>True if the process gives a new store its first API key.</summary>
    public bool HasFirstKey { get; init; }

    /// <summary>True if an application's host is in Development; null for a server, and for a program without a host.</summary>
    public bool? IsDevelopment { get; init; }

    /// <summary>The rules that a host's options set.</summary>
    public static DirectoryRules Of(SynodOptions options) =>
        new() { MustExist = options.MustExist, Create = options.Create, AcceptCopy = options.AcceptCopy };
}
