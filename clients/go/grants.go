package synod

import (
	"context"
	"encoding/json"
	"iter"
	"net/http"
)

// Grants yields the credits that expire and have an amount left, by expiry and then by account.
func (l *Ledger) Grants(ctx context.Context, filter GrantFilter) iter.Seq2[GrantSummary, error] {
	return list(ctx, l.at("grants"), filter, func(p GrantPage) ([]GrantSummary, string) { return p.Grants, p.Next })
}

// ChangeGrant moves the expiry of the unexpired grants that a transaction gave. "now" ends them permanently.
// A repeat returns the zero value. Of changes to a date the last one wins, so read the expiry after an [ErrOutcomeUnknown].
func (l *Ledger) ChangeGrant(ctx context.Context, transaction string, change GrantExpiryRequest) (GrantExpiry, error) {
	grants := l.at("grants", transaction)
	grants.isAtMostOnce = change.ExpiresAt != "now"
	changed, err := call[expiryResponse](ctx, http.MethodPatch, grants, change)
	return changed.entry, err
}

// expiryResponse tells the response to a repeat, which has only nulls, from JSON that is not of this API.
type expiryResponse struct {
	entry    GrantExpiry
	hasIndex bool
}

func (r *expiryResponse) UnmarshalJSON(body []byte) error {
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(body, &fields); err != nil {
		return err
	}
	_, r.hasIndex = fields["index"]
	return json.Unmarshal(body, &r.entry)
}
