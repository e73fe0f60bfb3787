package verify

import (
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
)

// Error says why a file proves nothing.
type Error struct {
	Part   int // The number of the part at fault, from 1; 0 if there is only one.
	Reason string
}

func (e *Error) Error() string {
	if e.Part == 0 {
		return "verify: " + e.Reason
	}
	return fmt.Sprintf("verify: part %d: %s", e.Part, e.Reason)
}

func fault(format string, values ...any) error { return faultAt(0, format, values...) }

func faultAt(part int, format string, values ...any) error {
	return &Error{part, fmt.Sprintf(format, values...)}
}

// checkLength refuses a text with too many characters. All verifiers count those of UTF-16.
func checkLength(text string, most int, what string) error {
	length := 0
	for _, c := range text {
		if length += utf16.RuneLen(c); length > most {
			return fault("%s has at most %d characters", what, most)
		}
	}
	return nil
}

// parser reads values, and keeps the first error. Each value has exactly one form, so that every changed character is refused.
type parser struct{ err error }

func (p *parser) require(condition bool, otherwise string) {
	if !condition && p.err == nil {
		p.err = &Error{Reason: otherwise}
	}
}

func (p *parser) after(line, prefix string) string {
	rest, ok := strings.CutPrefix(line, prefix+" ")
	p.require(ok, "there is no line '"+prefix+"'")
	return rest
}

func (p *parser) number(text string) uint64 {
	n, err := strconv.ParseUint(text, 10, 64)
	p.require(err == nil && strconv.FormatUint(n, 10) == text, "a number is not written as it should be")
	return n
}

func (p *parser) base64(text string) []byte {
	value, err := base64.StdEncoding.DecodeString(text)
	p.require(err == nil && base64.StdEncoding.EncodeToString(value) == text, "a value is no base64")
	return value
}

func (p *parser) hash(text string) (hash [32]byte) {
	value := p.base64(text)
	p.require(len(value) == len(hash), "a hash does not have 32 bytes")
	copy(hash[:], value)
	return hash
}
