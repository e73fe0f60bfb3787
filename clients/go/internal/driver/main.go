// This client's driver for the conformance suite (clients/README.md).
package main

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"net/http"
	"os"
	"reflect"
	"strconv"
	"time"

	"synod.example/synod"
	"synod.example/synod/verify"
)

type object = map[string]any

var (
	client = synod.New(synod.Config{})
	books  = client.Ledger("none")
)

func calls() object {
	b := books
	return object{
		"connect": connect, "events": events, "pay": pay, "verifyWebhook": verifyWebhook, "verifyReceipt": verifyReceipt,
		"verifyCheckpoint": verifyCheckpoint, "verifyStatement": verifyStatement, "provesMetadata": provesMetadata,

		"ledgers": client.Ledgers, "findLedgers": client.FindLedgers,

		"create": b.Create, "details": b.Details, "closeBooks": b.CloseBooks, "keys": b.Keys,
		"keyChanges": b.KeyChanges, "chart": b.Chart, "setChart": b.SetChart, "batch": b.Batch, "balances": b.Balances, "journal": b.Journal,

		"accounts.open": b.OpenAccount, "accounts.openMany": b.OpenAccounts, "accounts.get": b.AccountWith, "accounts.list": b.Accounts,
		"accounts.getMany": b.AccountSet, "accounts.change": b.ChangeAccount, "accounts.entries": b.Entries, "accounts.history": b.History,
		"accounts.statement": b.Statement, "accounts.eraseMetadata": b.EraseAccountMetadata, "accounts.receipt": b.AccountReceipt,
		"accounts.proveBalance": b.ProveBalance, "accounts.proveClosedBalance": b.ProveClosedBalance,
		"accounts.proveStatement": b.ProveStatement, "accounts.statementFiles": b.StatementFiles,

		"grants.list": b.Grants, "grants.change": b.ChangeGrant,

		"transactions.submit": b.SubmitWith, "transactions.reserve": reserve, "transactions.submitMany": b.SubmitMany,
		"transactions.post": b.PostWith, "transactions.void": b.Void, "transactions.reverse": b.Reverse, "transactions.mark": b.Mark,
		"transactions.settle": b.Settle, "transactions.correct": b.Correct,
		"transactions.get": b.Transaction, "transactions.list": b.Transactions, "transactions.metadataVersions": b.MetadataVersions,
		"transactions.eraseMetadata": b.EraseTransactionMetadata, "transactions.author": b.Author, "transactions.receipt": b.ReceiptWith,

		"webhooks.create": b.CreateWebhook, "webhooks.get": b.Webhook, "webhooks.list": b.Webhooks, "webhooks.delete": b.DeleteWebhook,
		"webhooks.changeUrl": b.ChangeWebhookURL, "webhooks.newSecret": b.NewWebhookSecret, "webhooks.replay": b.ReplayWebhook,
		"webhooks.failed": b.FailedEvents, "webhooks.retry": b.RetryFailedEvents, "webhooks.forget": b.ForgetFailedEvent,
	}
}

func main() {
	for input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); input.More(); {
		var request struct {
			Call string
			Args []json.RawMessage
		}
		must(input.Decode(&request))
		must(output.Encode(outcomeOf(run(reflect.ValueOf(calls()[request.Call]), request.Args))))
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// run calls a function with a context and the arguments. Missing arguments are zero.
func run(function reflect.Value, args []json.RawMessage) (any, error) {
	values := []reflect.Value{reflect.ValueOf(context.Background())}
	for i := range function.Type().NumIn() - 1 {
		value := reflect.New(function.Type().In(i + 1))
		if i < len(args) {
			must(json.Unmarshal(args[i], value.Interface()))
		}
		values = append(values, value.Elem())
	}
	results := function.Call(values)
	if results[0].Kind() == reflect.Func {
		return take(results[0], -1)
	}
	err, _ := results[len(results)-1].Interface().(error)
	return plain(results[0]), err
}

// plain gives a file as its text.
func plain(value reflect.Value) any {
	if file, ok := value.Interface().([]byte); ok {
		return string(file)
	}
	return value.Interface()
}

func take(list reflect.Value, count int) (any, error) {
	items := []any{}
	for item, failure := range list.Seq2() {
		if err, ok := failure.Interface().(error); ok {
			return nil, err
		}
		if items = append(items, plain(item)); len(items) == count {
			break
		}
	}
	return items, nil
}

func outcomeOf(result any, err error) object {
	if err == nil {
		return object{"result": result}
	}
	outcome := object{"error": "other", "message": err.Error()}
	for kind, name := range map[error]string{
		synod.ErrRefused: "refused", synod.ErrUnavailable: "unavailable", synod.ErrOutcomeUnknown: "outcome-unknown",
		synod.ErrSecretLost: "secret-lost", synod.ErrProtocol: "protocol", synod.ErrInvalidWebhook: "invalid-webhook",
		synod.ErrInvalidArgument: "argument",
	} {
		if errors.Is(err, kind) {
			outcome["error"] = name
		}
	}
	var request *synod.Error
	var proof *verify.Error
	switch {
	case errors.As(err, &request):
		outcome["code"], outcome["problem"] = request.Code(), request.Problem
	case errors.As(err, &proof):
		outcome["error"], outcome["part"] = "proof", proof.Part
	case errors.As(err, new(*synod.ItemsError)):
		outcome["error"], outcome["results"] = "items-failed", result
	}
	return outcome
}

type settings struct {
	synod.Config
	Ledger                  string
	Attempts                int
	FirstDelayMs, AttemptMs int64
}

func connect(_ context.Context, s settings) error {
	s.Retry = synod.RetryPolicy{
		Attempts:    s.Attempts,
		FirstDelay:  time.Duration(s.FirstDelayMs) * time.Millisecond,
		AttemptTime: time.Duration(s.AttemptMs) * time.Millisecond,
	}
	client = synod.New(s.Config)
	books = client.Ledger(s.Ledger)
	return nil
}

type reservation struct {
	synod.TransactionRequest
	synod.Pending
}

func reserve(ctx context.Context, r reservation) (synod.Transaction, error) {
	r.TransactionRequest.Pending = &r.Pending
	return books.SubmitWith(ctx, r.TransactionRequest)
}

func events(ctx context.Context, count int, filter synod.EventFilter) (any, error) {
	return take(reflect.ValueOf(books.Events(ctx, filter)), count)
}

func pay(ctx context.Context, prefix string, requests, size int) (err error) {
	for request := 0; request < requests && err == nil; request++ {
		payments := make([]synod.TransactionRequest, size)
		for i := range payments {
			payments[i].ID = prefix + strconv.Itoa(request*size+i)
			payments[i].Transfers = []synod.Transfer{{Debit: "bank", Credit: "ada", Amount: synod.Units(1)}}
		}
		if size == 1 {
			_, err = books.SubmitWith(ctx, payments[0])
		} else {
			_, err = books.SubmitMany(ctx, payments)
		}
	}
	return err
}

func verifyWebhook(_ context.Context, body string, headers map[string]string, secrets []string) (synod.LedgerEvent, error) {
	header := http.Header{}
	for name, value := range headers {
		header.Set(name, value)
	}
	return synod.VerifyWebhook([]byte(body), header, secrets...)
}

func verifyCheckpoint(_ context.Context, note, trusted string) (bool, error) {
	keys, err := verify.ParseKeys([]byte(trusted))
	if err == nil {
		_, err = keys.VerifyCheckpoint([]byte(note))
	}
	return true, err
}

type expectation struct {
	verify.Expected
	Policy *string
}

// keyFiles is one text in JSON, or a list of them.
type keyFiles [][]byte

func (files *keyFiles) UnmarshalJSON(value []byte) error {
	if value[0] != '[' {
		value = []byte("[" + string(value) + "]")
	}
	var texts []string
	err := json.Unmarshal(value, &texts)
	for _, text := range texts {
		*files = append(*files, []byte(text))
	}
	return err
}

func (files keyFiles) parse(policy *string) (*verify.Keys, error) {
	keys, err := verify.ParseKeys(files...)
	if err != nil || policy == nil {
		return keys, err
	}
	return keys.WithPolicy([]byte(*policy))
}

func prove(file string, trusted keyFiles, expected expectation) (verify.Receipt, error) {
	keys, err := trusted.parse(expected.Policy)
	if err != nil {
		return verify.Receipt{}, err
	}
	return keys.VerifyReceipt([]byte(file), expected.Expected)
}

func verifyReceipt(_ context.Context, file string, trusted keyFiles, expected expectation) (object, error) {
	receipt, err := prove(file, trusted, expected)
	part, e := receipt.Subject, receipt.Subject.Entry
	var changes []object
	for _, one := range e.GrantChanges {
		changes = append(changes, object{
			"transfer": one.Transfer, "kind": one.Kind, "transaction": one.Transaction, "giver": one.Giver, "amount": one.Amount,
			"expiresAt": strconv.FormatInt(one.ExpiresAt.UnixMicro(), 10),
		})
	}
	entry := object{
		"id": e.ID, "kind": e.Kind, "transfers": e.Transfers, "bounds": e.Bounds, "reverses": e.Reverses, "asset": e.Asset,
		"total": e.Total, "credits": e.Credits, "grantChanges": changes, "replacedBy": e.ReplacedBy,
	}
	witnesses := []string{}
	for _, one := range part.Witnesses {
		witnesses = append(witnesses, one.Name+" "+strconv.FormatInt(one.Time.Unix(), 10))
	}
	return object{
		"origin": part.Origin, "index": part.Index, "signers": part.Signers, "witnesses": witnesses, "entry": entry,
		"legs": len(receipt.Legs),
	}, err
}

func verifyStatement(_ context.Context, file string, trusted keyFiles, expected expectation) (object, error) {
	keys, err := trusted.parse(expected.Policy)
	if err != nil {
		return nil, err
	}
	statement, err := keys.VerifyStatement([]byte(file))
	postings := []string{}
	for _, one := range statement.Postings {
		postings = append(postings, one.Debits.String()+" "+one.Credits.String())
	}
	return object{"origin": statement.End.Origin, "index": statement.End.Index, "postings": postings}, err
}

func provesMetadata(_ context.Context, file string, trusted keyFiles, metadata map[string]string, salt string) (proofs []bool, err error) {
	receipt, err := prove(file, trusted, expectation{})
	for _, part := range receipt.Versions {
		proofs = append(proofs, part.Entry.ProvesMetadata(metadata, salt))
	}
	return proofs, err
}
