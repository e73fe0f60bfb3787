package verify

import (
	"slices"

	"synod.example/synod"
)

// additions has a bit for each optional field of an entry (docs/reference/formats.md, "Additions").
type additions uint64

const (
	withDate           additions = 1
	withFormulas       additions = 2
	withRefund         additions = 4
	withPart           additions = 8
	withPastOverdraft  additions = 16
	secondByteFollows  additions = 128
	withReservedRefund additions = 256
	withPendingRefunds additions = 512
	withBounds         additions = 2048
	withTotal          additions = 4096
	withPostAt         additions = 8192
	withGrantChanges   additions = 16384

	ofCreations = withFormulas | withRefund | withPastOverdraft | withPendingRefunds | withBounds | withTotal | withGrantChanges
)

var allowedAdditions = map[Kind]additions{
	Posted:               ofCreations | withDate | withPart,
	PostedAcrossShards:   ofCreations | withDate,
	Reserved:             ofCreations | withReservedRefund | withPostAt,
	ReservedAcrossShards: ofCreations | withReservedRefund | withPostAt,
	Prepared:             withPastOverdraft,
	PendingPosted:        withDate | withPart | withGrantChanges,
	HoldCommitted:        withDate | withPart,
	PendingVoided:        withPart,
	PendingReplaced:      withPart,
	PendingExpired:       withPart,
}

var grantChangeKinds = []string{"given", "drawn", "returned", "lapsed"}

// has reports whether any of the bits is set.
func (a additions) has(bits additions) bool { return a&bits != 0 }

// formula says how the amount of a transfer was computed.
type formula struct {
	transfer     int
	share, parts uint64
	account      string
	atMost       *synod.Amount
}

func (e *Entry) readAdditions(in *input) {
	bits := readBits(in, e.Kind)
	if bits.has(withDate) {
		e.EffectiveAt = in.time()
	}
	if bits.has(withFormulas) {
		for range in.within(2, 1, maxTransfers, "the number of formulas") {
			e.formulas = append(e.formulas, formula{int(in.number(2)), in.number(8), in.number(8), in.id(), in.amountIf(in.flag())})
		}
	}
	if bits.has(withRefund) {
		checkRefund(in)
	}
	if bits.has(withPart) {
		e.PartOf = in.id()
		e.IsLastPart = in.flag()
		in.optional(8) // The position of the part before.
	}
	e.PastOverdraft = bits.has(withPastOverdraft)
	if bits.has(withReservedRefund) {
		e.Reverses = in.id()
	}
	if bits.has(withPendingRefunds) {
		for range in.within(1, 1, 100, "the number of reserved refunds") {
			in.id()
		}
	}
	if bits.has(withBounds) {
		e.readBounds(in)
	}
	if bits.has(withTotal) {
		e.Total = synod.Ptr(in.amount())
		e.checkTotal(in)
	} else if bits.has(withFormulas) {
		e.checkFormulas(in)
	}
	if bits.has(withPostAt) {
		e.PostAt = in.optionalTime()
		in.require(!e.PostAt.IsZero() && e.ExpiresAt.IsZero(), "its date to post at is 0, or comes with an expiry")
	}
	if bits.has(withGrantChanges) {
		e.readGrantChanges(in)
	}
	e.checkCombination(in, bits)
}

func readBits(in *input, kind Kind) additions {
	bits := additions(in.number(1))
	if bits.has(secondByteFollows) {
		second := additions(in.within(1, 1, 255, "the second byte of additions"))
		bits = second<<8 | bits&^secondByteFollows
	}
	in.require(bits != 0, "it has version 2, but no additions")
	in.require(bits&^allowedAdditions[kind] == 0, "it has an addition that its kind cannot have, or that is not known here")
	return bits
}

func (e *Entry) checkCombination(in *input, bits additions) {
	in.require(bits.has(withRefund) || !bits.has(withPendingRefunds), "it names reserved refunds, but is no refund in part")
	if e.Reverses != "" || e.PartOf != "" {
		hasTerms := bits.has(withBounds | withTotal | withPostAt)
		in.require(!hasTerms, "a refund or a part of a reservation has bounds, a total or a date to post at")
	}
	if e.Kind.isReservation() {
		in.require(bits.has(withRefund) == bits.has(withReservedRefund), "a reserved refund needs both its original and its running totals")
		in.require(!bits.has(withFormulas) || bits.has(withTotal), "a reservation has formulas only with a total")
	}
}

func (e *Entry) checkTotal(in *input) {
	var sum synod.Amount
	var expected []formula
	for i, transfer := range e.Transfers {
		sum = sum.Add(transfer.Amount)
		if i < len(e.Transfers)-1 {
			expected = append(expected, formula{transfer: i, share: 1, parts: 1, account: transfer.Debit})
		}
	}
	in.require(sum == *e.Total, "its transfers do not come to its total")
	in.require(e.formulas != nil && slices.Equal(e.formulas, expected), "its formulas are not those of a total")
}

func (e *Entry) checkFormulas(in *input) {
	computed := map[int]bool{}
	for i, f := range e.formulas {
		in.require(f.transfer < len(e.Transfers), "a formula is of no transfer")
		in.require(i == 0 || e.formulas[i-1].transfer < f.transfer, "its formulas are out of order")
		in.require(f.share > 0 && f.parts > 0 && gcd(f.share, f.parts) == 1, "a share is not in lowest terms")
		computed[f.transfer] = true
	}
	for i, transfer := range e.Transfers {
		in.require(movesSomething(transfer) || computed[i], "a transfer has neither an amount nor a formula")
	}
}

func gcd(a, b uint64) uint64 {
	if b == 0 {
		return a
	}
	return gcd(b, a%b)
}

// checkRefund reads the running totals of a refund, which an Entry does not keep.
func checkRefund(in *input) {
	var refundedNow synod.Amount
	for _, original := range in.transfers() {
		before := in.amount()
		now := in.amount()
		in.require(before.Add(now).Cmp(original.Amount) <= 0, "it refunds more than its original posted")
		refundedNow = refundedNow.Add(now)
	}
	in.require(refundedNow != synod.Amount{}, "it refunds nothing")
	in.optional(8) // The position of the refund before.
}

func (e *Entry) readBounds(in *input) {
	unbounded := map[string]bool{}
	for _, transfer := range e.Transfers {
		unbounded[transfer.Debit] = true
		unbounded[transfer.Credit] = true
	}
	for range in.within(1, 1, 16, "the number of bounds") {
		account := in.id()
		in.require(unbounded[account], "a bound is repeated, or for no account of the transaction")
		delete(unbounded, account)

		ends := in.within(1, 1, 3, "the kind of a bound")
		bound := synod.Bound{Account: account, AtLeast: in.amountIf(ends&1 != 0), AtMost: in.amountIf(ends&2 != 0)}
		in.require(bound.AtLeast == nil || bound.AtMost == nil || bound.AtLeast.Cmp(*bound.AtMost) <= 0, "a bound is empty")
		e.Bounds = append(e.Bounds, bound)
	}
}

func (e *Entry) readGrantChanges(in *input) {
	count := in.number(2)
	in.require(count > 0, "it has no grant changes")
	for previous := 0; count > 0 && in.problem == ""; count-- {
		transfer := int(in.number(2))
		kind := grantChangeKinds[in.within(1, 0, 3, "the kind of a grant change")]
		change := GrantChange{transfer, kind, in.id(), in.time(), in.id(), in.amount()}
		in.require(change.Amount != synod.Amount{}, "a grant change has no amount")
		in.require(previous <= transfer && transfer < len(e.Transfers), "a grant change is out of order, or of no transfer")
		e.GrantChanges = append(e.GrantChanges, change)
		previous = transfer
	}
}
