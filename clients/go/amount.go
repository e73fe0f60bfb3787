package synod

import (
	"cmp"
	"fmt"
	"math/big"
	"strconv"
	"strings"
)

// Amount is a whole number of minor units. A transfer moves up to 2^128 - 1; balances may be negative, and sums larger.
// The zero value is 0. Amounts are immutable, and can be compared with ==.
type Amount struct {
	digits string // Decimal without leading zeros, and so empty for 0.
}

// AmountArgument is an [Amount] in a list of arguments. A []Amount cannot be spread into that list, where an empty one would mean "all".
type AmountArgument interface{ amount() Amount }

func (a Amount) amount() Amount { return a }

// Units returns an amount of n minor units.
func Units(n int64) Amount { return amountOf(strconv.FormatInt(n, 10)) }

// BigUnits returns an amount of n minor units.
func BigUnits(n *big.Int) Amount { return amountOf(n.String()) }

// ParseAmount reads a decimal number of minor units, as [Amount.String] writes it.
func ParseAmount(text string) (Amount, error) {
	digits := strings.TrimPrefix(text, "-")
	if text != "0" && (digits == "" || digits[0] == '0' || strings.Trim(digits, "0123456789") != "") {
		return Amount{}, fmt.Errorf("%w: %q is not a whole number of minor units", ErrInvalidArgument, text)
	}
	return amountOf(text), nil
}

func amountOf(decimal string) Amount { return Amount{strings.TrimPrefix(decimal, "0")} }

// String returns the minor units in decimal.
func (a Amount) String() string { return cmp.Or(a.digits, "0") }

// Big returns the amount as a new big.Int.
func (a Amount) Big() *big.Int {
	n, _ := new(big.Int).SetString(a.String(), 10)
	return n
}

// Int64 returns the amount, and whether it fits.
func (a Amount) Int64() (n int64, fits bool) {
	n, err := strconv.ParseInt(a.String(), 10, 64)
	return n, err == nil
}

// Add returns a + b.
func (a Amount) Add(b Amount) Amount { return BigUnits(new(big.Int).Add(a.Big(), b.Big())) }

// Sub returns a - b.
func (a Amount) Sub(b Amount) Amount { return BigUnits(new(big.Int).Sub(a.Big(), b.Big())) }

// Cmp returns -1, 0 or +1 if a is less than, equal to or greater than b.
func (a Amount) Cmp(b Amount) int { return a.Big().Cmp(b.Big()) }

// MarshalText implements [encoding.TextMarshaler].
func (a Amount) MarshalText() ([]byte, error) { return []byte(a.String()), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (a *Amount) UnmarshalText(text []byte) (err error) {
	*a, err = ParseAmount(string(text))
	return err
}

// Overdraft says how far an account may go below zero.
type Overdraft struct {
	Limit     Amount
	Unlimited bool
}

// MarshalText implements [encoding.TextMarshaler].
func (o Overdraft) MarshalText() ([]byte, error) {
	if o.Unlimited {
		return []byte("unlimited"), nil
	}
	return o.Limit.MarshalText()
}

// UnmarshalText implements [encoding.TextUnmarshaler].
func (o *Overdraft) UnmarshalText(text []byte) error {
	*o = Overdraft{Unlimited: string(text) == "unlimited"}
	if o.Unlimited {
		return nil
	}
	return o.Limit.UnmarshalText(text)
}
