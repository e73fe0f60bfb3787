namespace Synod.Consensus;

/// <summary>A proposer's request to every acceptor of a slot.</summary>
/// <param name="Ballot">The attempt.</param>
public abstract record SlotRequest(Slot Slot, Ballot Ballot);

/// <summary>Phase 1a: asks for a promise, and for the acceptor's vote so far.</summary>
/// <param name="Ballot">The attempt.</param>
public sealed record PrepareRequest(Slot Slot, Ballot Ballot) : SlotRequest(Slot, Ballot);

/// <summary>Phase 2a: asks for a vote for this value.</summary>
/// <param name="Ballot">The attempt.</param>
public sealed record AcceptRequest(Slot Slot, Ballot Ballot, ReadOnlyMemory<byte> Value) : SlotRequest(Slot, Ballot);

/// <summary>An acceptor's answer. It is sent only after the state that it rests on is durable.</summary>
/// <param name="Ballot">The ballot of the request that it answers.</param>
public abstract record SlotAnswer(Ballot Ballot);

/// <summary>Phase 1b: the acceptor will accept no lower ballot.</summary>
/// <param name="Ballot">The ballot that was promised.</param>
/// <param name="Vote">The acceptor's vote so far; null for none.</param>
public sealed record Promise(Ballot Ballot, Vote? Vote) : SlotAnswer(Ballot);

/// <summary>Phase 2b: the acceptor has voted for the ballot's value.</summary>
/// <param name="Ballot">The ballot that was accepted.</param>
public sealed record Accepted(Ballot Ballot) : SlotAnswer(Ballot);

/// <summary>The acceptor has promised a higher ballot.</summary>
/// <param name="Ballot">The ballot of the request.</param>
/// <param name="Promised">The higher one.</param>
public sealed record Rejected(Ballot Ballot, Ballot Promised) : SlotAnswer(Ballot);
