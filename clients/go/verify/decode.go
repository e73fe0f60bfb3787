package verify

import (
	"slices"

	"synod.example/synod"
)

const maxMetadataRevision = 1000

// readEntry reads an entry (docs/reference/formats.md, "Entry"). An entry has one encoding, and any other bytes are refused.
func readEntry(data []byte) (Entry, error) {
	in := &input{rest: data}
	version := in.number(1)
	e := Entry{Kind: Kind(in.number(1)), Timestamp: in.time()}
	if version < 1 || version > 2 || !e.readBody(in) {
		return Entry{}, fault("its proof is valid, but its content is not an entry that is known here")
	}
	if e.Kind.isDecision() {
		e.readAgreement(in)
	}
	if version == 2 {
		e.readAdditions(in)
	}
	e.checkAmounts(in)
	in.require(len(in.rest) == 0, "bytes follow its end")
	if in.problem != "" {
		return Entry{}, fault("its proof is valid, but its content is not an entry: %s", in.problem)
	}
	return e, nil
}

// readBody reports whether the entry's kind is known.
func (e *Entry) readBody(in *input) bool {
	if e.Kind != TimePassed {
		e.ID = in.id()
	}
	if e.Kind == AccountOpened || e.Kind == BalanceStated || e.Kind == ClosedBalanceStated {
		e.Asset = in.asset()
		e.NormalSide = in.side()
	}
	switch e.Kind {
	case AccountOpened:
		e.Overdraft = in.overdraft()
		e.commitment = in.optional(32)
	case BalanceStated:
		e.Debits = in.amount()
		e.Credits = in.amount()
		in.amount() // Pending debits.
		in.amount() // Pending credits.
	case ClosedBalanceStated:
		e.Before = in.time()
		e.Debits = in.amount()
		e.Credits = in.amount()
	case Posted, PostedAcrossShards:
		e.Transfers = in.transfers()
		e.Reference = in.reference()
		e.commitment = in.optional(32)
		e.Reverses = in.optionalID()
	case Reserved, ReservedAcrossShards:
		e.Transfers = in.transfers()
		e.ExpiresAt = in.optionalTime()
		e.Reference = in.reference()
		e.commitment = in.optional(32)
	case PendingPosted:
		e.Transfers = in.transfers()
	case PendingReplaced:
		e.ReplacedBy = in.id()
	case PendingVoided, PendingExpired, TimePassed:
	case HoldCommitted:
		in.take(8 + 8 + 32) // Its leg, and the link to the decision.
		e.Transfers = in.transfers()
	case Prepared:
		e.readLeg(in)
	case MetadataChanged:
		e.readMetadataChange(in)
	default:
		return false
	}
	return true
}

func (e *Entry) readLeg(in *input) {
	e.home = in.shard()
	e.attempt = in.ordinal()
	e.isPending = in.flag()
	e.Transfers = in.transfers()
	e.Assets = in.assets(len(e.Transfers))
}

func (e *Entry) readMetadataChange(in *input) {
	e.creation = in.number(8)
	e.Revision = in.within(4, 1, maxMetadataRevision, "a revision")
	e.previous = in.number(8)
	e.commitment = in.optional(32)
	follows := e.previous >= e.creation && (e.Revision == 1) == (e.previous == e.creation)
	in.require(follows, "the first change of metadata, and no other, follows the transaction's own entry")
}

func (e *Entry) readAgreement(in *input) {
	e.attempt = in.ordinal()
	e.Assets = in.assets(len(e.Transfers))
	for i := range in.within(2, 1, maxShards-1, "the number of votes") {
		v := vote{in.shard(), in.number(8), [32]byte(in.take(32))}
		in.require(i == 0 || e.votes[i-1].shard < v.shard, "its votes are not in the order of the shards")
		e.votes = append(e.votes, v)
	}
}

func (e *Entry) checkAmounts(in *input) {
	if e.Kind.isCreation() || e.Kind == PendingPosted {
		in.require(slices.ContainsFunc(e.Transfers, movesSomething), "it moves nothing")
	}

	// A part of a reservation lists every transfer of the reservation, and a computed amount may come to 0.
	mayHaveZeros := e.PartOf != "" || e.formulas != nil || e.isPending
	if (e.Kind.isCreation() || e.Kind == Prepared) && !mayHaveZeros {
		in.require(!slices.ContainsFunc(e.Transfers, movesNothing), "a transfer moves nothing")
	}
}

func movesNothing(transfer synod.Transfer) bool { return transfer.Amount == synod.Amount{} }

func movesSomething(transfer synod.Transfer) bool { return !movesNothing(transfer) }
