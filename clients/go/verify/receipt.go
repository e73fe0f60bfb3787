// Package verify checks receipts of a Synod ledger, offline (docs/reference/formats.md). All its errors are of the type [Error].
package verify

import (
	"errors"
	"slices"
	"strings"
)

// Receipt has the proven entries. Subject.Entry.Kind says what it proves: a voided reservation has a receipt too.
type Receipt struct {
	Subject  Part
	Decision *Part  // The entry that decided a transaction across shards.
	Legs     []Part // Its entries on the other shards.
	Versions []Part // The entries that gave a transaction its metadata, by revision.
}

// Expected names the ledger and the transaction that a receipt has to be of. An empty field is not checked.
type Expected struct{ Ledger, Transaction string }

// VerifyReceipt verifies a receipt.
func (keys *Keys) VerifyReceipt(file []byte, expected Expected) (Receipt, error) {
	parts, err := keys.verifyParts(string(file))
	if err != nil {
		return Receipt{}, err
	}
	names, entry := strings.Split("/"+parts[0].Origin, "/"), parts[0].Entry
	if expected.Ledger != "" && names[len(names)-2] != expected.Ledger {
		return Receipt{}, fault("the receipt is of %s, not of the ledger %q", parts[0].Origin, expected.Ledger)
	}
	isTransaction := entry.Kind.isCreation() || entry.Kind.isEnd() || entry.Kind == MetadataChanged
	isIt := entry.ID == expected.Transaction || (entry.IsLastPart && entry.PartOf == expected.Transaction)
	if expected.Transaction != "" && (!isTransaction || !isIt) {
		return Receipt{}, fault("the receipt is not of the transaction %q", expected.Transaction)
	}
	return tie(parts)
}

// verifyParts verifies each part of a file by itself.
func (keys *Keys) verifyParts(file string) (parts []Part, _ error) {
	if err := checkLength(file, maxFileSize, "a receipt"); err != nil {
		return nil, err
	}
	texts := splitParts(file)
	for i, text := range texts {
		part, err := keys.verifyPart(text)
		if err != nil {
			var refusal *Error
			if len(texts) > 1 && errors.As(err, &refusal) {
				refusal.Part = i + 1
			}
			return nil, err
		}
		parts = append(parts, part)
	}
	return parts, nil
}

func splitParts(file string) (texts []string) {
	for {
		end := strings.Index(file, "\n"+magic+"\n") + 1
		if end == 0 {
			return append(texts, file)
		}
		texts, file = append(texts, file[:end]), file[end:]
	}
}

// tie checks that the parts belong together (docs/reference/formats.md, "Parts of a receipt").
func tie(parts []Part) (Receipt, error) {
	receipt, at := Receipt{Subject: parts[0]}, 0
	for parts[at].Entry.Kind == MetadataChanged {
		if at++; at == len(parts) || !parts[at].isVersionBefore(parts[at-1]) {
			return Receipt{}, faultAt(at+1, "it is missing: the metadata before")
		}
	}
	if parts[at].Entry.Kind.isCreation() {
		receipt.Versions = slices.Clone(parts[:at+1])
		slices.Reverse(receipt.Versions)
	}
	if parts[0].Entry.Kind.isEnd() && len(parts) > 1 {
		if at = 1; !parts[1].isReservationOf(parts[0]) {
			return Receipt{}, faultAt(2, "it is not the reservation across shards that part 1 ends")
		}
	}
	used := at + 1 + len(parts[at].Entry.votes)
	if parts[at].Entry.Kind.isDecision() {
		if err := checkLegs(parts, at); err != nil {
			return Receipt{}, err
		}
		receipt.Decision, receipt.Legs = &parts[at], parts[at+1:used]
	}
	if used < len(parts) {
		return Receipt{}, faultAt(used+1, "no earlier part refers to it")
	}
	return receipt, nil
}

func (part Part) precedes(later Part) bool {
	return part.Origin == later.Origin && part.Entry.ID == later.Entry.ID && part.Index < later.Index
}

func (part Part) isVersionBefore(later Part) bool {
	entry, change := part.Entry, later.Entry
	if !part.precedes(later) || part.Index != change.previous {
		return false
	}
	if change.Revision == 1 {
		return entry.Kind.isCreation() && part.Index == change.creation
	}
	return entry.Kind == MetadataChanged && entry.Revision+1 == change.Revision && entry.creation == change.creation
}

func (part Part) isReservationOf(end Part) bool {
	isCovered := end.Entry.Kind != PendingPosted || covers(part.Entry.Transfers, end.Entry.Transfers)
	return part.Entry.Kind == ReservedAcrossShards && part.precedes(end) && isCovered
}
