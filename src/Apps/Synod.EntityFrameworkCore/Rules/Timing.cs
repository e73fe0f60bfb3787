namespace Synod.EntityFrameworkCore;

/// <summary>The protocol's times. No payment is made twice or without its commit, whatever the clocks show.</summary>
internal static class Timing
{
    /// <summary>The longest wait for a write that can be made up for later.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>How often the sweeper sends due commands.</summary>
    public static readonly TimeSpan SendPeriod = TimeSpan.FromSeconds(5);

    /// <summary>How long the sweeper leaves a command to the process that has saved it.</summary>
    public static readonly TimeSpan SendDelay = TimeSpan.FromSeconds(10);

    /// <summary>The age from which a due command shows in the health check.</summary>
    public static readonly TimeSpan Overdue = TimeSpan.FromMinutes(1);

    /// <summary>How often the sweeper searches the watched ledgers, and deletes old rows.</summary>
    public static readonly TimeSpan CleanPeriod = TimeSpan.FromMinutes(1);

    /// <summary>How long a save may take from its reservation to its insert, before the sweeper may abandon it.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMinutes(1);

    /// <summary>How long a process reserves in a ledger before it writes another watch.</summary>
    public static readonly TimeSpan WatchRenewal = TimeSpan.FromMinutes(2);

    /// <summary>How long a watch lasts: its renewal, the client's retries of a reservation, the grace, and a minute to spare.</summary>
    public static readonly TimeSpan WatchLife = TimeSpan.FromMinutes(5);

    /// <summary>The timeout of a reservation. It releases one that no sweeper finds, and outlasts a long outage.</summary>
    public static readonly TimeSpan ReservationTimeout = TimeSpan.FromDays(7);
}
