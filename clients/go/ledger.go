// Package synod is a client of the Synod ledger. Its subpackage verify checks receipts, offline.
//
// Every write has an id that the caller chooses, and happens once however often it is repeated. A call retries by itself, on all
// servers. Lists are iterators that read page after page, and end after an error.
package synod

import (
	"context"
	"fmt"
	"iter"
	"net/http"
	"regexp"
	"strconv"
)

// Config describes a client. Only Servers is needed.
type Config struct {
	Servers    []string     // The addresses of the service. The client prefers a ledger's leader, and leaves one that fails or hangs.
	APIKey     string       // An access key or a token.
	Retry      RetryPolicy  // When to give up.
	HTTPClient *http.Client // For a proxy, a private certificate authority or tracing.
}

// Client is a client of one service. Make one, and share it between goroutines.
type Client struct{ route route }

// New returns a client, and sends nothing. With a wrong Config, every call fails with [ErrInvalidArgument].
func New(config Config) *Client {
	transport, err := newTransport(config)
	return &Client{route{transport: transport, path: "/v1/ledgers", err: err}}
}

// Ledgers returns all ledgers.
func (c *Client) Ledgers(ctx context.Context) ([]LedgerSummary, error) {
	all, err := get[LedgerList](ctx, c.route)
	return all.Ledgers, err
}

// FindLedgers yields ledgers by name.
func (c *Client) FindLedgers(ctx context.Context, filter LedgerFilter) iter.Seq2[LedgerSummary, error] {
	return list(ctx, c.route, filter, func(p LedgerList) ([]LedgerSummary, string) { return p.Ledgers, p.Next })
}

// Ledger has the calls of one ledger. Goroutines may share it.
type Ledger struct{ route }

// Ledger returns the calls of a ledger, and sends nothing.
func (c *Client) Ledger(name string) *Ledger { return &Ledger{c.route.at(name)} }

// Create creates the ledger. A repeat is harmless.
func (l *Ledger) Create(ctx context.Context, request LedgerRequest) (LedgerSummary, error) {
	ledger, a, err := ask[LedgerSummary](ctx, http.MethodPut, l.route, request)
	ledger.IsNew = a.is(http.StatusCreated)
	return ledger, err
}

// Details returns the ledger, with the newest block of each shard.
func (l *Ledger) Details(ctx context.Context) (LedgerDetails, error) {
	return get[LedgerDetails](ctx, l.route)
}

// CloseBooks closes the books for the time before a date, for good.
func (l *Ledger) CloseBooks(ctx context.Context, before When) (LedgerDetails, error) {
	return call[LedgerDetails](ctx, http.MethodPut, l.at("closed"), map[string]When{"before": before})
}

// Keys returns the file of keys that verifies the ledger's receipts.
// Fetch it once and keep it: keys that come with a receipt prove nothing.
func (l *Ledger) Keys(ctx context.Context) ([]byte, error) { return l.at("key", "history").read(ctx) }

// A key outside a signed note would be trusted by a verifier.
var onlyChanges = regexp.MustCompile(`^(?:[^+\s]+\nnext key after \d+\n\S+\n\n(?:— [^+\s]+ [A-Za-z0-9+/=]+\n)+|\n)*$`)

// KeyChanges returns the signed changes of the keys. They need no trust: append them to the keys that you kept.
func (l *Ledger) KeyChanges(ctx context.Context) ([]byte, error) {
	changes, err := l.at("key", "changes").read(ctx)
	if !onlyChanges.Match(changes) {
		return nil, fmt.Errorf("%w: it has something else than signed changes of keys", ErrProtocol)
	}
	return changes, err
}

// Chart returns the chart of accounts.
func (l *Ledger) Chart(ctx context.Context) (Chart, error) { return get[Chart](ctx, l.at("chart")) }

// SetChart replaces the chart of accounts.
func (l *Ledger) SetChart(ctx context.Context, chart ChartRequest) (Chart, error) {
	return call[Chart](ctx, http.MethodPut, l.at("chart"), chart)
}

// Balances returns sums of accounts, by asset and group.
func (l *Ledger) Balances(ctx context.Context, filter BalanceFilter) ([]Balance, error) {
	all, err := get[BalanceList](ctx, l.at("balances").with(queryOf(filter)))
	return all.Balances, err
}

// Journal yields two lines for each posted transfer, oldest first.
func (l *Ledger) Journal(ctx context.Context, filter JournalFilter) iter.Seq2[JournalLine, error] {
	return list(ctx, l.at("journal"), filter, func(p JournalPage) ([]JournalLine, string) { return p.Lines, p.Next })
}

// Events yields events until an error or the end of the context. Once the service has responded, it outlasts any outage.
// Store the Cursor of the last one that you handled, and start After it: none is lost or repeated.
func (l *Ledger) Events(ctx context.Context, filter EventFilter) iter.Seq2[LedgerEvent, error] {
	return func(yield func(LedgerEvent, error) bool) {
		query, policy := pageQueryOf(filter), l.transport.policy

		// The first request does not wait: its repeat would move "now", and skip events. It may fail, so that a wrong address shows.
		query.Set("wait", "0")
		page, err := get[EventPage](ctx, l.at("events").with(query))
		for yieldPage(yield, page.Events, err) {
			query.Set("after", page.Next)
			query.Set("wait", strconv.Itoa(max(1, int(min(16, policy.AttemptTime.Seconds(), policy.TotalTime.Seconds())/2))))
			page, err = getThroughOutage[EventPage](ctx, l.at("events").with(query))
		}
	}
}
