package verify

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"maps"
	"math"
	"slices"
	"time"

	"synod.example/synod"
)

// Kind is the kind of an entry.
type Kind int

// The kinds that stand in receipts (docs/reference/formats.md, "Entry").
const (
	AccountOpened        Kind = 2
	Posted               Kind = 3
	Reserved             Kind = 4
	PendingPosted        Kind = 5
	PendingVoided        Kind = 6
	PendingExpired       Kind = 7
	PostedAcrossShards   Kind = 9
	ReservedAcrossShards Kind = 10
	Prepared             Kind = 11
	HoldCommitted        Kind = 12
	TimePassed           Kind = 15
	BalanceStated        Kind = 19
	MetadataChanged      Kind = 22
	ClosedBalanceStated  Kind = 31
	PendingReplaced      Kind = 35
)

func (k Kind) isDecision() bool { return k == PostedAcrossShards || k == ReservedAcrossShards }
func (k Kind) isCreation() bool { return k == Posted || k == Reserved || k.isDecision() }
func (k Kind) isReservation() bool {
	return k == Reserved || k == ReservedAcrossShards
}
func (k Kind) isEnd() bool {
	return k == PendingPosted || k == PendingVoided || k == PendingReplaced || k == PendingExpired
}
func (k Kind) isPosting() bool {
	return k == Posted || k == PostedAcrossShards || k == PendingPosted || k == HoldCommitted
}

// Entry is one change of a ledger. It has the fields of its kind.
type Entry struct {
	Kind      Kind
	Timestamp time.Time
	ID        string

	// Transactions. Only those across shards have Assets.
	Transfers                      []synod.Transfer
	Assets                         []string
	Reference, Reverses, PartOf    string
	EffectiveAt, ExpiresAt, PostAt time.Time
	PastOverdraft                  bool
	IsLastPart                     bool // It posts all that was left of the reservation PartOf.
	Total                          *synod.Amount
	Bounds                         []synod.Bound
	GrantChanges                   []GrantChange
	Revision                       uint64
	ReplacedBy                     string // The successor, in an entry of the kind PendingReplaced.

	// Accounts and their posted totals. Before is the date of a closed balance.
	Asset, NormalSide string
	Overdraft         synod.Overdraft
	Debits, Credits   synod.Amount
	Before            time.Time

	commitment         []byte
	formulas           []formula
	home, attempt      uint64
	isPending          bool
	votes              []vote
	creation, previous uint64
}

// GrantChange is the effect of a transfer on a grant.
type GrantChange struct {
	Transfer    int    // The number of the entry's transfer, from 0.
	Kind        string // Values: given, drawn, returned, lapsed.
	Transaction string // The transaction that gave the grant.
	ExpiresAt   time.Time
	Giver       string // The account that the grant debited.
	Amount      synod.Amount
}

// vote has the place and the hash of a participant's leg.
type vote struct {
	shard, index uint64
	leafHash     [32]byte
}

// ProvesMetadata reports whether these are all the pairs that the entry commits to. salt is their MetadataSalt.
func (e Entry) ProvesMetadata(metadata map[string]string, salt string) bool {
	if len(metadata) == 0 {
		return e.commitment == nil
	}

	// A longer salt could hide pairs.
	saltBytes, err := base64.StdEncoding.DecodeString(salt)
	if err != nil || len(saltBytes) != 32 {
		return false
	}
	data := binary.BigEndian.AppendUint16(append([]byte{'M'}, saltBytes...), uint16(len(metadata)))
	for _, name := range slices.Sorted(maps.Keys(metadata)) {
		for _, text := range []string{name, metadata[name]} {
			data = append(binary.BigEndian.AppendUint16(data, uint16(len(text))), text...)
		}
	}
	digest := sha256.Sum256(data)
	return len(data) <= math.MaxUint16 && slices.Equal(digest[:], e.commitment)
}
