package synod

import (
	"errors"
	"fmt"
	"strings"
)

// The ways in which a call fails, for [errors.Is]. An [Error] is one of the first three.
var (
	// ErrRefused means that the service has refused the request. Nothing happened.
	ErrRefused = errors.New("synod: refused")

	// ErrUnavailable means that the service cannot answer now. Nothing happened: ask again later.
	ErrUnavailable = errors.New("synod: unavailable")

	// ErrOutcomeUnknown means that the write may have happened, or may still happen. Repeat it with the same id.
	ErrOutcomeUnknown = errors.New("synod: outcome unknown")

	// ErrSecretLost means that the webhook exists, but the only answer with its secret was lost. Call [Ledger.NewWebhookSecret].
	ErrSecretLost = errors.New("synod: the answer with the webhook's secret was lost")

	// ErrProtocol means that the answer is not one of this API. A write may have happened.
	ErrProtocol = errors.New("synod: the answer is not one of this API")

	// ErrInvalidArgument means that the call or the [Config] is wrong. Nothing was sent.
	ErrInvalidArgument = errors.New("synod: invalid argument")

	// ErrInvalidWebhook means that the request to a webhook's receiver is not from the service, or is too old.
	ErrInvalidWebhook = errors.New("synod: invalid webhook request")
)

const problemPrefix = "urn:synod:problem:"

// Code is the last part of a problem's type, such as [ErrInsufficientFunds]. A newer service may have more codes.
type Code string

func (c Code) Error() string { return "synod: " + string(c) }

// Error is a failed request. It matches its Kind, its Code and its Cause in [errors.Is].
type Error struct {
	Kind    error   // ErrRefused, ErrUnavailable or ErrOutcomeUnknown.
	Status  int     // Of the last attempt; 0 if that had no answer.
	Problem Problem // Empty if the answer was not the service's.
	Cause   error   // The error of the transport or the context, if any.

	// True if an attempt of the write may have happened.
	followsUnknown bool
}

// Code returns the problem's code, or "".
func (e *Error) Code() Code { return Code(strings.TrimPrefix(e.Problem.Type, problemPrefix)) }

func (e *Error) Error() string {
	parts := []string{e.Kind.Error()}
	if e.Status != 0 {
		parts = append(parts, strings.TrimSpace(fmt.Sprintf("HTTP %d %s", e.Status, string(e.Code()))))
	}
	for _, input := range e.Problem.Errors {
		parts = append(parts, input.Path, input.Message)
	}
	if e.Problem.Detail != "" && len(e.Problem.Errors) == 0 {
		parts = append(parts, e.Problem.Detail)
	}
	if e.Cause != nil {
		parts = append(parts, e.Cause.Error())
	}
	return strings.Join(parts, ": ")
}

// Is reports whether target is the error's kind or code. An unknown outcome matches no code, which is only about the last attempt.
func (e *Error) Is(target error) bool {
	return target == e.Kind || (e.Kind != ErrOutcomeUnknown && target == e.Code())
}

func (e *Error) Unwrap() error { return e.Cause }

// Err returns nil if the item succeeded, and an [Error] otherwise.
func (r ItemResult) Err() error {
	if r.Status < 300 {
		return nil
	}
	outcome := attempt{status: r.Status}
	err := &Error{Kind: outcome.kind(outcome.mayHaveHappened()), Status: r.Status}
	if p := r.Problem; p != nil {
		err.Problem = Problem{
			Type: p.Type, Title: p.Title, Status: r.Status, Detail: p.Detail, Errors: p.Errors,
			ReplacedBy: p.ReplacedBy, Remaining: p.Remaining, DebitLimit: p.DebitLimit,
		}
	}
	return err
}

// ItemsError means that some items of a batch failed. The others took effect. The call also returns the results of all.
type ItemsError struct {
	Failed []ItemResult
}

func (e *ItemsError) Error() string {
	return fmt.Sprintf("synod: %d of the items failed, first %q: %v", len(e.Failed), e.Failed[0].ID, e.Failed[0].Err())
}
