package verify

import (
	"math"
	"math/big"
	"regexp"
	"time"
	"unicode/utf8"

	"synod.example/synod"
)

const (
	maxTransfers      = 1000
	maxReferenceBytes = 256
)

var (
	idSyntax         = regexp.MustCompile(`^[\w:./-]{1,128}$`)
	assetSyntax      = regexp.MustCompile(`^[A-Z][A-Z0-9]{0,11}/([12]?[0-9]|3[0-8])$`)
	controlCharacter = regexp.MustCompile(`[\x00-\x1f\x7f]`)
)

// input reads the primitives of entries (docs/reference/formats.md, "Primitives"), each in its one encoding.
// It keeps the first problem, and reads zeros past the end of its bytes.
type input struct {
	rest    []byte
	problem string
}

func (in *input) require(condition bool, otherwise string) {
	if !condition && in.problem == "" {
		in.problem = otherwise
	}
}

func (in *input) take(count uint64) []byte {
	taken := make([]byte, count)
	n := copy(taken, in.rest)
	in.rest = in.rest[n:]
	in.require(n == len(taken), "it ends too early")
	return taken
}

func (in *input) number(size uint64) (n uint64) {
	for _, b := range in.take(size) {
		n = n<<8 | uint64(b)
	}
	return n
}

// within reads a number of a range. For any other it returns 0, so that no loop runs over an invalid count.
func (in *input) within(size, least, most uint64, what string) uint64 {
	n := in.number(size)
	if n < least || n > most {
		in.require(false, what+" is out of range")
		return 0
	}
	return n
}

func (in *input) flag() bool { return in.within(1, 0, 1, "a flag") == 1 }

func (in *input) ordinal() uint64 { return in.within(4, 1, math.MaxInt32, "an attempt or a revision") }

func (in *input) shard() uint64 { return in.within(4, 0, maxShards-1, "a shard") }

func (in *input) text(size uint64) string { return string(in.take(in.number(size))) }

// optionalID reads an id, or the empty text for none.
func (in *input) optionalID() string {
	id := in.text(1)
	in.require(id == "" || idSyntax.MatchString(id), "a name is not an id")
	return id
}

func (in *input) id() string {
	id := in.optionalID()
	in.require(id != "", "an id is empty")
	return id
}

func (in *input) asset() string {
	asset := in.text(1)
	in.require(assetSyntax.MatchString(asset), "a text is not an asset")
	return asset
}

func (in *input) assets(count int) (assets []string) {
	for range count {
		assets = append(assets, in.asset())
	}
	return assets
}

func (in *input) reference() string {
	text := in.text(2)
	isValid := len(text) <= maxReferenceBytes && utf8.ValidString(text) && !controlCharacter.MatchString(text)
	in.require(isValid, "a text cannot be a reference")
	return text
}

func (in *input) time() time.Time {
	return time.UnixMicro(int64(in.within(8, 0, 1<<53-1, "a time"))).UTC()
}

// optionalTime reads a time, and returns the zero Time for 0.
func (in *input) optionalTime() time.Time {
	if t := in.time(); t.UnixMicro() != 0 {
		return t
	}
	return time.Time{}
}

func (in *input) amount() synod.Amount {
	digits := in.take(in.number(1))
	in.require(len(digits) == 0 || (len(digits) <= 16 && digits[0] != 0), "an amount has a leading zero, or more than 16 bytes")
	return synod.BigUnits(new(big.Int).SetBytes(digits))
}

func (in *input) amountIf(isThere bool) *synod.Amount {
	if !isThere {
		return nil
	}
	return synod.Ptr(in.amount())
}

func (in *input) optional(count uint64) []byte {
	if !in.flag() {
		return nil
	}
	return in.take(count)
}

func (in *input) side() string {
	if in.flag() {
		return "debit"
	}
	return "credit"
}

func (in *input) overdraft() synod.Overdraft {
	if in.flag() {
		return synod.Overdraft{Unlimited: true}
	}
	return synod.Overdraft{Limit: in.amount()}
}

func (in *input) transfers() (transfers []synod.Transfer) {
	for range in.within(2, 1, maxTransfers, "the number of transfers") {
		transfer := synod.Transfer{Debit: in.id(), Credit: in.id(), Amount: in.amount()}
		in.require(transfer.Debit != transfer.Credit, "a transfer debits and credits the same account")
		transfers = append(transfers, transfer)
	}
	return transfers
}
