namespace Synod.Silo.Tests;

internal enum SiloFault
{
    None,

    /// <summary>It starts again with its ports and its disk.</summary>
    Killed,
    Frozen,

    /// <summary>It is killed. Its replacement has another silo port and an empty disk.</summary>
    Lost,
    Added,

    /// <summary>It is stopped cleanly, and does not return.</summary>
    Removed,
}

internal enum AccountFault
{
    None,
    Refusing,
    Hanging,

    /// <summary>It hangs only for the silo of the same number.</summary>
    CutOff,

    /// <summary>It never answers again, and <c>synod acceptors replace</c> moves its acceptor to a new account.</summary>
    Lost,
}

/// <summary>A fault of a silo, of an account, of both or of neither. They are numbered from 1.</summary>
internal sealed record Strike(SiloFault OfSilo, int Silo, AccountFault OfAccount, int Account)
{
    public static Strike None { get; } = Of(SiloFault.None, 0);

    /// <summary>The fault lasts at least this long, and until the cluster has done each kind of work under it.</summary>
    public TimeSpan Hold { get; init; } = TimeSpan.FromSeconds(5);

    public static Strike Of(SiloFault fault, int silo) => new(fault, silo, AccountFault.None, 0);

    public static Strike Of(AccountFault fault, int account) => new(SiloFault.None, 0, fault, account);

    public override string ToString() => (OfSilo, OfAccount) switch
    {
        (SiloFault.None, AccountFault.None) => "no fault",
        (_, AccountFault.None) => $"silo {Silo} {OfSilo}",
        (SiloFault.None, _) => $"account {Account} {OfAccount}",
        _ => $"silo {Silo} {OfSilo}, account {Account} {OfAccount}",
    };
}
