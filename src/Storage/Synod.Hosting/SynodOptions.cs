using Synod.Engine.Ports;

namespace Synod.Hosting;

/// <summary>The options that an embedded ledger, an application's silo and Synod's own programs all have.</summary>
public abstract record SynodOptions : EngineOptions
{
    /// <summary>
    /// The acceptors of a new store: 1, 3, 5 or 7. Null keeps an existing store's number, and gives a new one 1, or 3 in a test cluster.
    /// </summary>
    public int? Acceptors { get; set; }

    /// <summary>The prefix of the checkpoints' origins; null to keep the store's. A new store then derives it from its id.</summary>
    public string? Origin { get; set; }

    /// <summary>
    /// The file with the policy of witnesses (docs/operate/witnesses.md), which is read again when it changes; null for none.
    /// </summary>
    public string? Witnesses { get; set; }

    /// <summary>True to refuse to create a store, so that a lost one does not look new. Set it after the first start.</summary>
    public bool MustExist { get; set; }

    /// <summary>
    /// True to create a store although this process cannot remember it, as in a container whose only volume has the data. Set it only for
    /// the first start. <see cref="MustExist"/> overrides it.
    /// </summary>
    public bool Create { get; set; }

    /// <summary>
    /// The code that the refusal of a copied or set-back data directory names. The store then goes on in a new timeline. The code fits only
    /// that state of the directory.
    /// </summary>
    public string? AcceptCopy { get; set; }

    /// <summary>When to warn about low disk space and an old backup.</summary>
    public WarningThresholds WarnAt { get; set; } = new();
}
