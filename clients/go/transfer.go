package synod

import (
	"bytes"
	"encoding/json"
	"errors"
)

// Transfer moves an amount from one account to another of the same asset.
// In a request it has an Amount, or a Formula, or neither if the transaction has a Total. In an answer it has an Amount.
type Transfer struct {
	Debit   string
	Credit  string
	Amount  Amount
	Formula *Formula

	// ExpiresAt makes the credit a grant, which is spent first and whose rest returns to Debit at this time. Only requests have it:
	// an answer has the expiry in its GrantChanges.
	ExpiresAt When
}

// JSON has one field for the amount and the formula.
type wireTransfer[T any] struct {
	Debit     string `json:"debit"`
	Credit    string `json:"credit"`
	Amount    T      `json:"amount,omitzero"`
	ExpiresAt When   `json:"expiresAt,omitzero"`
}

// MarshalJSON implements [json.Marshaler].
func (t Transfer) MarshalJSON() ([]byte, error) {
	if t.Formula == nil {
		return json.Marshal(wireTransfer[Amount]{t.Debit, t.Credit, t.Amount, t.ExpiresAt})
	}
	if t.Amount != (Amount{}) {
		return nil, errors.New("a transfer has both an amount and a formula")
	}
	return json.Marshal(wireTransfer[*Formula]{t.Debit, t.Credit, t.Formula, t.ExpiresAt})
}

// UnmarshalJSON implements [json.Unmarshaler].
func (t *Transfer) UnmarshalJSON(data []byte) error {
	var wire wireTransfer[json.RawMessage]
	err := json.Unmarshal(data, &wire)
	*t = Transfer{Debit: wire.Debit, Credit: wire.Credit, ExpiresAt: wire.ExpiresAt}
	switch {
	case err != nil || wire.Amount == nil:
		return err
	case bytes.HasPrefix(wire.Amount, []byte("{")):
		return json.Unmarshal(wire.Amount, &t.Formula)
	default:
		return json.Unmarshal(wire.Amount, &t.Amount)
	}
}
