package synod

import (
	"context"
	"fmt"
	"iter"
	"math"
	"net/http"
	"time"
)

// Submit posts a transaction. Its id makes it happen once, however often it is repeated.
func (l *Ledger) Submit(ctx context.Context, id string, transfers ...Transfer) (Transaction, error) {
	return l.SubmitWith(ctx, TransactionRequest{ID: id, Transfers: transfers})
}

// Reserve reserves amounts. The timeout is rounded up to seconds. To reserve without one, pass &Pending{} to [Ledger.SubmitWith].
// A repeat fails with [ErrAlreadyExpired], [ErrAlreadyVoided] or [ErrAlreadyReplaced] if the amounts were released since.
func (l *Ledger) Reserve(ctx context.Context, id string, timeout time.Duration, transfers ...Transfer) (Transaction, error) {
	if timeout <= 0 {
		return Transaction{}, fmt.Errorf("%w: the timeout %v is not positive; for none, use SubmitWith", ErrInvalidArgument, timeout)
	}
	pending := Pending{Timeout: Ptr(int64(math.Ceil(timeout.Seconds())))}
	return l.SubmitWith(ctx, TransactionRequest{ID: id, Transfers: transfers, Pending: &pending})
}

// SubmitWith posts or reserves a transaction with any options.
func (l *Ledger) SubmitWith(ctx context.Context, request TransactionRequest) (Transaction, error) {
	return unlessReleased(transact(ctx, l.at("transactions"), request))
}

// SubmitMany submits up to 8,192 independent transactions, as a [Ledger.Batch].
func (l *Ledger) SubmitMany(ctx context.Context, transactions []TransactionRequest) ([]ItemResult, error) {
	items := make([]BatchItem, len(transactions))
	for i := range transactions {
		items[i].Submit = &transactions[i]
	}
	return l.Batch(ctx, BatchRequest{Items: items})
}

// Post posts all of a reservation. With an amount for each transfer it posts these, and releases the rest.
// To post a slice of amounts, use [Ledger.PostWith].
func (l *Ledger) Post(ctx context.Context, reservation string, amounts ...AmountArgument) (Transaction, error) {
	if len(amounts) == 0 {
		return l.PostWith(ctx, reservation, PostRequest{})
	}
	posted := make([]Amount, len(amounts))
	for i, argument := range amounts {
		posted[i] = argument.amount()
	}
	return l.PostWith(ctx, reservation, PostRequest{Amounts: &posted})
}

// PostWith posts a reservation with any options. If the part has an ID of its own, the rest stays reserved.
func (l *Ledger) PostWith(ctx context.Context, reservation string, part PostRequest) (Transaction, error) {
	return transact(ctx, l.at("transactions", reservation, "post"), part)
}

// Void releases a reservation.
func (l *Ledger) Void(ctx context.Context, reservation string) (Transaction, error) {
	return transact(ctx, l.at("transactions", reservation, "void"), nil)
}

// Settle ends a reservation at its real price, which may be higher, and also after its timeout.
// It returns the transaction that has ended it. A repeat with the same price is harmless.
func (l *Ledger) Settle(ctx context.Context, reservation string, settlement SettleRequest) (Transaction, error) {
	return transact(ctx, l.at("transactions", reservation, "settle"), settlement)
}

// Correct changes what an order has charged, by moving only the difference. It returns a result for each new transaction.
// Without a Revision it could undo a later correction, so it is not sent again after an attempt that may have happened.
func (l *Ledger) Correct(ctx context.Context, order string, correction CorrectRequest) ([]ItemResult, error) {
	route := l.at("transactions", order, "correct")
	route.isAtMostOnce = correction.Revision == nil && !correction.Preview
	response, err := call[Results](ctx, http.MethodPost, route, correction)
	return response.Results, err
}

// Reverse refunds a posted transaction or a part of it, and returns the refund.
func (l *Ledger) Reverse(ctx context.Context, original string, refund ReverseRequest) (Transaction, error) {
	return unlessReleased(transact(ctx, l.at("transactions", original, "reverse"), refund))
}

// Transaction returns a transaction as it is now.
func (l *Ledger) Transaction(ctx context.Context, id string) (Transaction, error) {
	return l.TransactionWith(ctx, id, TransactionQuery{})
}

// TransactionWith returns a transaction, with the query's consistency.
func (l *Ledger) TransactionWith(ctx context.Context, id string, query TransactionQuery) (Transaction, error) {
	return get[Transaction](ctx, l.at("transactions", id).with(queryOf(query)))
}

// Transactions yields transactions, newest first.
func (l *Ledger) Transactions(ctx context.Context, filter TransactionFilter) iter.Seq2[Transaction, error] {
	return list(ctx, l.at("transactions"), filter, func(p TransactionPage) ([]Transaction, string) { return p.Transactions, p.Next })
}

// Mark sets pairs of a transaction's metadata, and removes those that are nil. Without a Revision, the client sends the newest one.
func (l *Ledger) Mark(ctx context.Context, id string, change MetadataChangeRequest) (Transaction, error) {
	if change.Revision == nil {
		return changeNewest(ctx, l.at("transactions", id), ErrMetadataChanged, func(read Transaction) any {
			change.Revision = &read.Revision
			return change
		})
	}
	return call[Transaction](ctx, http.MethodPatch, l.at("transactions", id), change)
}

// MetadataVersions returns all versions of a transaction's metadata, oldest first.
func (l *Ledger) MetadataVersions(ctx context.Context, id string) ([]MetadataVersion, error) {
	all, err := get[MetadataVersions](ctx, l.at("transactions", id, "metadata"))
	return all.Versions, err
}

// EraseTransactionMetadata erases all versions of a transaction's metadata, for good.
func (l *Ledger) EraseTransactionMetadata(ctx context.Context, id string) (Erasure, error) {
	return call[Erasure](ctx, http.MethodDelete, l.at("transactions", id, "metadata"), nil)
}

// Author returns the caller who submitted a transaction. It is empty if access control was off.
func (l *Ledger) Author(ctx context.Context, id string) (Author, error) {
	// A pointer, since decode refuses a model without any value.
	author, err := get[*Author](ctx, l.at("transactions", id, "author"))
	if err != nil {
		return Author{}, err
	}
	return *author, nil
}

// Receipt returns the receipt of the entry that gave a transaction its status, for the package verify.
func (l *Ledger) Receipt(ctx context.Context, id string) ([]byte, error) {
	return l.ReceiptWith(ctx, id, ReceiptQuery{})
}

// ReceiptWith returns the receipt that the query selects.
func (l *Ledger) ReceiptWith(ctx context.Context, id string, query ReceiptQuery) ([]byte, error) {
	return l.at("transactions", id, "receipt").with(queryOf(query)).read(ctx)
}

func transact(ctx context.Context, r route, body any) (Transaction, error) {
	transaction, a, err := ask[Transaction](ctx, http.MethodPost, r, body)
	transaction.IsNew = a.is(http.StatusCreated)
	if err == nil && transaction.ID == "" {
		return Transaction{}, fmt.Errorf("%w: it is no transaction", ErrProtocol)
	}
	return transaction, err
}
