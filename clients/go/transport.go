package synod

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// transport sends a request until it is answered (docs/reference/api/README.md, "Retries").
type transport struct {
	http    http.Client
	servers *servers
	leaders *leaders
	key     string
	policy  RetryPolicy
}

type request struct {
	method, path string
	body         []byte
	isWrite      bool

	// True if it is not sent again after an attempt that may have happened.
	isAtMostOnce bool
}

const identifyTime = 4 * time.Second

var errHung = errors.New("no answer, and a probe of /health/ready failed")

// newTransport returns a transport even with an error, which every call then reports.
func newTransport(config Config) (t *transport, err error) {
	t = &transport{key: strings.TrimSpace(config.APIKey), policy: config.Retry.withDefaults()}
	if config.HTTPClient != nil {
		t.http = *config.HTTPClient
	} else if standard, ok := http.DefaultTransport.(*http.Transport); ok {
		// The default keeps two connections, so that concurrent callers would open one for each request.
		pooled := standard.Clone()
		pooled.MaxIdleConnsPerHost = pooled.MaxIdleConns
		t.http.Transport = pooled
	}

	// A redirect may turn a POST into a GET, whose 200 would pass for the write's.
	t.http.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	if strings.ContainsFunc(t.key, func(r rune) bool { return r < '!' || r > '~' }) {
		return t, fmt.Errorf("%w: the API key has a character that no key has", ErrInvalidArgument)
	}
	if p := t.policy; p.Attempts < 0 || min(p.TotalTime, p.AttemptTime, p.FirstDelay, p.MaxDelay) < 0 {
		return t, fmt.Errorf("%w: a value of the retry policy is negative", ErrInvalidArgument)
	}
	if t.servers, err = newServers(config.Servers); err == nil {
		t.leaders = newLeaders(t.servers.all)
	}
	return t, err
}

func (t *transport) send(ctx context.Context, r request) (attempt, error) {
	if ctx.Err() != nil {
		return attempt{}, &Error{Kind: ErrUnavailable, Cause: ctx.Err()}
	}
	ledger := ledgerOf(r.path)
	for schedule, isUnknown := t.policy.begin(), false; ; {
		server := t.serverFor(ledger)
		a := t.try(ctx, server, r, min(t.policy.AttemptTime, time.Until(schedule.end)))
		if ctx.Err() == nil {
			t.learn(ctx, server, ledger, a)
		}
		if a.status >= 200 && a.status < 300 {
			a.followsUnknown = isUnknown
			return a, nil
		}
		isUnknown = isUnknown || (r.isWrite && a.mayHaveHappened())

		// Retry-After is about the machine that answered.
		var delay time.Duration
		if t.serverFor(ledger) == server {
			delay = a.delay()
		}
		if !a.isWorthRepeating() || (isUnknown && r.isAtMostOnce) || !schedule.wait(ctx, delay) {
			cause := cmp.Or(ctx.Err(), a.failure)
			return attempt{}, &Error{Kind: a.kind(isUnknown), Status: a.status, Problem: a.problem(), Cause: cause, followsUnknown: isUnknown}
		}
	}
}

func (t *transport) serverFor(ledger string) string {
	return cmp.Or(t.leaders.find(ledger), t.servers.current())
}

func (t *transport) learn(ctx context.Context, server, ledger string, a attempt) {
	if a.isFaultOfMachine() {
		t.leaders.forget(server)
		t.servers.leave(server)
	} else if ledger != "" && len(t.servers.all) > 1 {
		for _, address := range t.leaders.learn(server, ledger, a) {
			go t.identify(context.WithoutCancel(ctx), address)
		}
	}
}

func (t *transport) identify(ctx context.Context, server string) {
	t.leaders.identify(server, t.exchange(ctx, server, request{method: http.MethodGet, path: "/v1/caller"}, identifyTime).silo)
}

func (t *transport) try(ctx context.Context, server string, r request, limit time.Duration) attempt {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	if len(t.servers.all) > 1 {
		go t.watch(ctx, server, cancel)
	}
	return t.exchange(ctx, server, r, limit)
}

// A hung machine keeps its connections open. Probes distinguish it from one that is busy with a long request.
func (t *transport) watch(ctx context.Context, server string, giveUp context.CancelCauseFunc) {
	for probes, pause := 1, 600*time.Millisecond; sleep(ctx, pause); probes++ {
		probe := t.exchange(ctx, server, request{method: http.MethodGet, path: "/health/ready"}, t.servers.probeTime())
		if errors.Is(probe.failure, context.DeadlineExceeded) && ctx.Err() == nil {
			t.servers.noteSlow(server)
		}
		if probe.isFaultOfMachine() {
			giveUp(errHung)
		}
		if probes == 3 {
			pause = 2 * time.Second
		}
	}
}

func (t *transport) exchange(ctx context.Context, server string, r request, limit time.Duration) attempt {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	message, err := http.NewRequestWithContext(ctx, r.method, server+r.path, bytes.NewReader(r.body))
	if err != nil {
		return attempt{failure: err}
	}
	if r.body != nil {
		message.Header.Set("Content-Type", "application/json")
	}
	if t.key != "" {
		message.Header.Set("Authorization", "Bearer "+t.key)
	}
	response, err := t.http.Do(message)
	if err != nil {
		return attempt{failure: err}
	}
	body, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return attempt{failure: err}
	}
	a := attempt{status: response.StatusCode, body: body, retryAfter: response.Header.Get("Retry-After")}
	a.silo, a.leader = response.Header.Get("Synod-Silo"), response.Header.Get("Synod-Leader")
	a.link = response.Header.Get("Link")
	a.isForeign = a.status >= 300 && a.problem().Type == ""
	if location := response.Header.Get("Location"); a.status/100 == 3 && location != "" {
		a.failure = fmt.Errorf("the answer redirects to %s: use the service's final address", location)
	}
	return a
}
