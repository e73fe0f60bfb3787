package synod

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"math"
	"math/rand/v2"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"
)

// RetryPolicy says when to give up. A zero field has its default.
type RetryPolicy struct {
	Attempts    int           // The most attempts, including the first. Default: 10.
	TotalTime   time.Duration // For all attempts and the waits between them. Default: a minute.
	AttemptTime time.Duration // For one attempt. Default: 20 s.
	FirstDelay  time.Duration // The longest wait after the first attempt. It doubles with each. Default: 100 ms.
	MaxDelay    time.Duration // The longest wait between two attempts. Default: 5 s.
}

func (p RetryPolicy) withDefaults() RetryPolicy {
	return RetryPolicy{
		Attempts:    cmp.Or(p.Attempts, 10),
		TotalTime:   cmp.Or(p.TotalTime, time.Minute),
		AttemptTime: cmp.Or(p.AttemptTime, 20*time.Second),
		FirstDelay:  cmp.Or(p.FirstDelay, 100*time.Millisecond),
		MaxDelay:    cmp.Or(p.MaxDelay, 5*time.Second),
	}
}

// schedule counts the attempts and the time that one call has used.
type schedule struct {
	policy  RetryPolicy
	retries int
	end     time.Time
}

func (p RetryPolicy) begin() *schedule { return &schedule{policy: p, end: time.Now().Add(p.TotalTime)} }

// wait returns true when the next attempt is due, and false at once if no attempt is left.
func (s *schedule) wait(ctx context.Context, retryAfter time.Duration) bool {
	longest := min(math.Ldexp(float64(s.policy.FirstDelay), s.retries), float64(s.policy.MaxDelay))
	delay := max(retryAfter, time.Duration(longest*(1+rand.Float64())/2))
	s.retries++
	return s.retries < s.policy.Attempts && delay < time.Until(s.end) && sleep(ctx, delay)
}

func sleep(ctx context.Context, delay time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(delay):
	}
	return ctx.Err() == nil
}

// attempt is an answer, or with status 0 a failure of the transport.
type attempt struct {
	status         int
	body           []byte
	retryAfter     string
	silo, leader   string
	link           string
	isForeign      bool // A failure without one of Synod's problems. A proxy may send it after it has passed the request on.
	failure        error
	followsUnknown bool // An earlier attempt of the write may have happened.
}

func (a attempt) is(statuses ...int) bool { return slices.Contains(statuses, a.status) }

func (a attempt) isFaultOfMachine() bool { return a.is(0, 502, 503, 504) || a.isFaultOfProxy() }

func (a attempt) isFaultOfProxy() bool { return a.isForeign && a.status >= 500 }

func (a attempt) isWorthRepeating() bool {
	return a.is(0, 408, 429, 502, 504) || (a.is(503) && a.retryAfter != "") || a.isFaultOfProxy()
}

func (a attempt) mayHaveHappened() bool {
	if a.status != 0 {
		return a.isForeign || (a.status >= 500 && !a.is(503))
	}
	var network *net.OpError
	var certificate *tls.CertificateVerificationError
	isUnsent := (errors.As(a.failure, &network) && network.Op == "dial") || errors.As(a.failure, &certificate)
	return !isUnsent
}

func (a attempt) delay() time.Duration {
	if moment, err := http.ParseTime(a.retryAfter); err == nil {
		return time.Until(moment)
	}
	seconds, _ := strconv.ParseInt(a.retryAfter, 10, 32)
	return time.Duration(seconds) * time.Second
}

// A refusal by the ledger's rules is final for this id. A refusal of the caller says nothing about earlier attempts.
func (a attempt) kind(isUnknown bool) error {
	isRefusal := !a.is(0, 408, 429) && a.status < 500
	switch {
	case isUnknown && (!isRefusal || a.isForeign || a.is(401, 403)):
		return ErrOutcomeUnknown
	case isRefusal:
		return ErrRefused
	default:
		return ErrUnavailable
	}
}

// A proxy may answer with any body.
func (a attempt) problem() Problem {
	if problem, err := decode[Problem](a.body); err == nil && strings.HasPrefix(problem.Type, problemPrefix) {
		return problem
	}
	return Problem{}
}
