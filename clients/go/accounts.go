package synod

import (
	"context"
	"iter"
	"net/http"
	"strconv"
)

// OpenAccount opens an account. A repeat is harmless.
func (l *Ledger) OpenAccount(ctx context.Context, request AccountRequest) (Account, error) {
	account, a, err := ask[Account](ctx, http.MethodPost, l.at("accounts"), request)
	account.IsNew = a.is(http.StatusCreated)
	return account, err
}

// OpenAccounts opens up to 8,192 accounts independently, as a [Ledger.Batch].
func (l *Ledger) OpenAccounts(ctx context.Context, accounts []AccountRequest) ([]ItemResult, error) {
	items := make([]BatchItem, len(accounts))
	for i := range accounts {
		items[i].Open = &accounts[i]
	}
	return l.Batch(ctx, BatchRequest{Items: items})
}

// Account returns an account as it is now.
func (l *Ledger) Account(ctx context.Context, id string) (Account, error) {
	return l.AccountWith(ctx, id, AccountQuery{})
}

// AccountWith returns an account at a block or a time, or with local consistency.
func (l *Ledger) AccountWith(ctx context.Context, id string, query AccountQuery) (Account, error) {
	return get[Account](ctx, l.at("accounts", id).with(queryOf(query)))
}

// AccountSet returns 1 to 100 accounts, as of one moment.
func (l *Ledger) AccountSet(ctx context.Context, ids []string, query AccountSetQuery) (AccountSet, error) {
	values := queryOf(query)
	values["id"] = ids
	return get[AccountSet](ctx, l.at("accounts").with(values))
}

// Accounts yields accounts in the order of their ids.
func (l *Ledger) Accounts(ctx context.Context, filter AccountFilter) iter.Seq2[AccountSummary, error] {
	return list(ctx, l.at("accounts"), filter, func(p AccountPage) ([]AccountSummary, string) { return p.Accounts, p.Next })
}

// ChangeAccount replaces the overdraft, the status, the metadata or the debit limits.
// A nil DebitLimits keeps the limits, and an empty slice removes them. ThisPeriod gives a limit an extra amount, or resets its use.
// Without a Revision, the client reads and sends the newest one, so that its retries undo no later change.
func (l *Ledger) ChangeAccount(ctx context.Context, id string, change AccountChangeRequest) (Account, error) {
	if change.Revision == nil && change.ThisPeriod == nil {
		return changeNewest(ctx, l.at("accounts", id), ErrAccountChanged, func(read Account) any {
			change.Revision = &read.Revision
			return change
		})
	}
	return call[Account](ctx, http.MethodPatch, l.at("accounts", id), change)
}

// Limit returns the limit's terms without its use, so that a change of one limit can send the others back.
func (u DebitLimitUsage) Limit() DebitLimit {
	limit := DebitLimit{Per: u.Per, Amount: u.Amount, WarnAtPercent: u.WarnAtPercent, WarnAtPercents: u.WarnAtPercents}
	if u.StartDay != 0 {
		limit.StartDay = &u.StartDay
	}
	return limit
}

// Entries yields all lines of an account's statement, newest first by default.
func (l *Ledger) Entries(ctx context.Context, id string, filter EntryFilter) iter.Seq2[StatementLine, error] {
	return list(ctx, l.at("accounts", id, "entries"), filter, func(p StatementPage) ([]StatementLine, string) { return p.Entries, p.Next })
}

// Statement returns one page of these lines, with the opening and closing balance if the filter has a period.
func (l *Ledger) Statement(ctx context.Context, id string, filter EntryFilter) (StatementPage, error) {
	return get[StatementPage](ctx, l.at("accounts", id, "entries").with(queryOf(filter)))
}

// History yields an account's balance by day or month, newest first.
func (l *Ledger) History(ctx context.Context, id string, filter HistoryFilter) iter.Seq2[HistoryStep, error] {
	return list(ctx, l.at("accounts", id, "history"), filter, func(p HistoryPage) ([]HistoryStep, string) { return p.Balances, p.Next })
}

// EraseAccountMetadata erases all versions of an account's metadata, for good.
func (l *Ledger) EraseAccountMetadata(ctx context.Context, id string) (Erasure, error) {
	return call[Erasure](ctx, http.MethodDelete, l.at("accounts", id, "metadata"), nil)
}

// AccountReceipt returns the receipt of an account's opening, which proves its asset.
func (l *Ledger) AccountReceipt(ctx context.Context, id string, query ProofQuery) ([]byte, error) {
	return l.at("accounts", id, "receipt").with(queryOf(query)).read(ctx)
}

// ProveBalance returns a receipt of an account's current balance.
func (l *Ledger) ProveBalance(ctx context.Context, id string, query ProofQuery) ([]byte, error) {
	return l.at("accounts", id, "proof").with(queryOf(query)).read(ctx)
}

// ProveClosedBalance returns a receipt of the balance at the end of a closed month, such as "2026-01".
func (l *Ledger) ProveClosedBalance(ctx context.Context, id, month string, query ProofQuery) ([]byte, error) {
	a, err := l.at("accounts", id, "proof", month).with(queryOf(query)).send(ctx, http.MethodPut, nil, true)
	return a.body, err
}

// ProveStatement returns a file that proves the balance and all postings.
// from is the index of the entry with which the last statement ended, or 0.
func (l *Ledger) ProveStatement(ctx context.Context, id string, from int64, query ProofQuery) ([]byte, error) {
	values := queryOf(query)
	values.Set("from", strconv.FormatInt(from, 10))
	return l.at("accounts", id, "statement").with(values).read(ctx)
}

// StatementFiles yields the files that prove all postings of the query's closed period, whatever their number.
func (l *Ledger) StatementFiles(ctx context.Context, id string, query StatementFileQuery) iter.Seq2[[]byte, error] {
	return l.at("accounts", id, "statement", "files").files(ctx, queryOf(query))
}

// RecordedStatementFiles yields the files that prove all postings between two stated balances, whatever their number.
// from is 0 for the account's opening, and to is 0 for the current balance.
func (l *Ledger) RecordedStatementFiles(ctx context.Context, id string, from, to int64, query ProofQuery) iter.Seq2[[]byte, error] {
	values := queryOf(query)
	values.Set("from", strconv.FormatInt(from, 10))
	if to != 0 {
		values.Set("to", strconv.FormatInt(to, 10))
	}
	return l.at("accounts", id, "statement", "files").files(ctx, values)
}
