package synod_test

// Behaviour that only this language has. The rest is in clients/conformance.

import (
	"context"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"net/http/httptest"
	"reflect"
	"testing"
	"time"

	"synod.example/synod"
)

func serve(t *testing.T, handler http.HandlerFunc) []string {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return []string{server.URL}
}

func errorOf[T any](_ T, err error) error { return err }

func TestAmountsHaveOneFormAndNoOverflow(t *testing.T) {
	most := synod.Units(math.MaxInt64)
	more := most.Add(synod.Units(1))
	if _, fits := more.Int64(); fits || more.String() != "9223372036854775808" || more.Cmp(most) != 1 {
		t.Errorf("one more than %v is %v", most, more)
	}
	if most.Sub(more) != synod.Units(-1) || more.Sub(more) != (synod.Amount{}) {
		t.Error("equal amounts differ")
	}
	for _, text := range []string{"", "-", "-0", "01", "+1", "1.50", "1e3", " 1", "--1"} {
		if amount, err := synod.ParseAmount(text); err == nil {
			t.Errorf("%q was read as %v", text, amount)
		}
	}
}

func TestAMomentIsInUTCAndCutToMicroseconds(t *testing.T) {
	if got := synod.At(time.Date(2026, 2, 1, 0, 30, 0, 999_999_999, time.FixedZone("", 3600))); got != "2026-01-31T23:30:00.999999Z" {
		t.Error(got)
	}
}

func TestWrongArgumentsSendNothing(t *testing.T) {
	servers := serve(t, func(_ http.ResponseWriter, r *http.Request) { t.Error("sent", r.URL) })
	ctx, books := t.Context(), synod.New(synod.Config{Servers: servers}).Ledger("x")
	for name, err := range map[string]error{
		"no servers":         errorOf(synod.New(synod.Config{}).Ledgers(ctx)),
		"no scheme":          errorOf(synod.New(synod.Config{Servers: []string{servers[0][len("http://"):]}}).Ledgers(ctx)),
		"two lines of key":   errorOf(synod.New(synod.Config{Servers: servers, APIKey: "a\nb"}).Ledgers(ctx)),
		"negative attempts":  errorOf(synod.New(synod.Config{Servers: servers, Retry: synod.RetryPolicy{Attempts: -1}}).Ledgers(ctx)),
		"empty id":           errorOf(books.Account(ctx, "")),
		"negative timeout":   errorOf(books.Reserve(ctx, "a", -time.Millisecond)),
		"zero timeout":       errorOf(books.Reserve(ctx, "a", 0)),
		"amount and formula": errorOf(books.Submit(ctx, "a", synod.Transfer{Amount: synod.Units(1), Formula: &synod.Formula{}})),
	} {
		if !errors.Is(err, synod.ErrInvalidArgument) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestAZeroValueIsSentWhereNoValueWouldBeAChoice(t *testing.T) {
	var none []synod.Amount
	for want, request := range map[string]any{
		`{}`:                        synod.PostRequest{},
		`{"id":"","amounts":null}`:  synod.PostRequest{ID: synod.Ptr(""), Amounts: &none},
		`{"id":"a","amounts":null}`: synod.ReverseRequest{ID: "a", Amounts: &none},
		`{"timeout":0}`:             synod.Pending{Timeout: synod.Ptr[int64](0)},

		`{"per":"week","amount":"0","startDay":0}`: synod.DebitLimit{Per: "week", StartDay: synod.Ptr(int(time.Sunday))},
	} {
		if sent, err := json.Marshal(request); string(sent) != want {
			t.Errorf("sent %s instead of %s: %v", sent, want, err)
		}
	}
}

func TestACancelledWriteIsUnknownOnceItWasSent(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	servers := serve(t, func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	})
	books := synod.New(synod.Config{Servers: servers}).Ledger("x")
	for _, want := range []error{synod.ErrOutcomeUnknown, synod.ErrUnavailable} {
		if _, err := books.Void(ctx, "a"); !errors.Is(err, want) || !errors.Is(err, context.Canceled) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestARedirectIsNotFollowed(t *testing.T) {
	servers := serve(t, func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, "/", http.StatusFound) })
	if _, err := synod.New(synod.Config{Servers: servers}).Ledger("x").Void(t.Context(), "a"); !errors.Is(err, synod.ErrOutcomeUnknown) {
		t.Error(err)
	}
}

func TestTheErrorOfAnItemHasEveryFieldOfItsProblem(t *testing.T) {
	var item synod.ItemResult
	err := json.Unmarshal([]byte(`{"status": 422, "problem": {
		"type": "urn:synod:problem:debit-limit-exceeded", "title": "t", "detail": "d", "errors": [{"path": "p", "message": "m"}],
		"replacedBy": "next", "remaining": ["5"], "debitLimit": {"account": "ada", "per": "week", "amount": "9"}}}`), &item)
	var refusal *synod.Error
	if err != nil || !errors.As(item.Err(), &refusal) {
		t.Fatal(err, item.Err())
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[synod.ItemProblem]()) {
		sent := reflect.ValueOf(*item.Problem).FieldByName(field.Name)
		if sent.IsZero() {
			t.Errorf("this test must set %s", field.Name)
		}
		if kept := reflect.ValueOf(refusal.Problem).FieldByName(field.Name); !reflect.DeepEqual(kept.Interface(), sent.Interface()) {
			t.Errorf("%s is %v, want %v", field.Name, kept, sent)
		}
	}
}

func TestALimitAsReadKeepsItsTerms(t *testing.T) {
	read := synod.DebitLimitUsage{Per: "month", Amount: synod.Units(500), Used: synod.Units(7), StartDay: 15, WarnAtPercent: 80}
	want := synod.DebitLimit{Per: "month", Amount: synod.Units(500), StartDay: synod.Ptr(15), WarnAtPercent: 80}
	if !reflect.DeepEqual(read.Limit(), want) {
		t.Errorf("got %v, want %v", read.Limit(), want)
	}
}
