package synod

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/url"
	"regexp"
)

var nextLink = regexp.MustCompile(`<(\?[^>]*)>; rel="next"`)

// route is a path of the API. If it cannot be written, its requests fail with err.
type route struct {
	transport *transport
	path      string
	err       error

	// True for a change that could undo a later one, and so is not sent again after an attempt that may have happened.
	isAtMostOnce bool
}

func (r route) at(segments ...string) route {
	for _, id := range segments {
		// Servers and proxies resolve these, escaped or not, so that the request would go to another route.
		if id == "" || id == "." || id == ".." {
			r.err = fmt.Errorf("%w: the id %q cannot be written in a URL's path", ErrInvalidArgument, id)
		}
		r.path += "/" + url.PathEscape(id)
	}
	return r
}

func (r route) with(query url.Values) route {
	// An empty list of ids must be refused, and not be taken for "any".
	if ids, ok := query["id"]; ok && len(ids) == 0 {
		query.Set("id", "")
	}
	if len(query) > 0 {
		r.path += "?" + query.Encode()
	}
	return r
}

func (r route) send(ctx context.Context, method string, body any, isWrite bool) (a attempt, err error) {
	if r.err != nil {
		return a, r.err
	}
	var encoded []byte
	if body != nil {
		if encoded, err = json.Marshal(body); err != nil {
			return a, fmt.Errorf("%w: %w", ErrInvalidArgument, err)
		}
	}
	return r.transport.send(ctx, request{method, r.path, encoded, isWrite, r.isAtMostOnce})
}

func (r route) read(ctx context.Context) ([]byte, error) {
	a, err := r.send(ctx, http.MethodGet, nil, false)
	return a.body, err
}

// files yields a series of files, each of which names the next in the header Link.
func (r route) files(ctx context.Context, query url.Values) iter.Seq2[[]byte, error] {
	return func(yield func([]byte, error) bool) {
		for file := r.with(query); ; {
			a, err := file.send(ctx, http.MethodGet, nil, false)
			next := nextLink.FindStringSubmatch(a.link)
			if !yieldPage(yield, [][]byte{a.body}, err) || next == nil {
				return
			}
			file.path = r.path + next[1]
		}
	}
}

func ask[T any](ctx context.Context, method string, r route, body any) (model T, a attempt, err error) {
	if a, err = r.send(ctx, method, body, method != http.MethodGet); err == nil {
		model, err = decode[T](a.body)
	}
	return model, a, err
}

func call[T any](ctx context.Context, method string, r route, body any) (T, error) {
	model, _, err := ask[T](ctx, method, r, body)
	return model, err
}

func get[T any](ctx context.Context, r route) (T, error) { return call[T](ctx, http.MethodGet, r, nil) }

// getThroughOutage repeats a read through an outage of any length. The retry policy ends only each round of attempts.
func getThroughOutage[T any](ctx context.Context, r route) (T, error) {
	for {
		model, err := get[T](ctx, r)
		if !errors.Is(err, ErrUnavailable) || errors.Is(err, ErrInternalError) || ctx.Err() != nil {
			return model, err
		}

		// If the context ends during the wait, the next read reports that.
		sleep(ctx, r.transport.policy.MaxDelay)
	}
}

// changeNewest reads a model, and sends the change that changeOf makes with its revision. If another change comes first, it begins again,
// unless one of its own attempts may have been applied: it would then undo the other change.
func changeNewest[T any](ctx context.Context, r route, stale Code, changeOf func(read T) any) (T, error) {
	for {
		read, err := get[T](ctx, r)
		if err != nil {
			return read, err
		}
		changed, err := call[T](ctx, http.MethodPatch, r, changeOf(read))
		var refusal *Error
		if !errors.As(err, &refusal) || refusal.Code() != stale || refusal.followsUnknown {
			return changed, err
		}
	}
}

// list yields the items of all pages. A page may be empty and still have a next one.
func list[Page, T any](ctx context.Context, r route, filter any, open func(Page) (items []T, next string)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for query := pageQueryOf(filter); ; {
			page, err := get[Page](ctx, r.with(query))
			items, next := open(page)
			if !yieldPage(yield, items, err) || next == "" {
				return
			}
			query.Set("cursor", next)
		}
	}
}

func pageQueryOf(filter any) url.Values {
	query := queryOf(filter)
	if !query.Has("limit") {
		query.Set("limit", "1000")
	}
	return query
}

// yieldPage reports whether the sequence goes on.
func yieldPage[T any](yield func(T, error) bool, items []T, err error) bool {
	if err != nil {
		var none T
		yield(none, err)
		return false
	}
	for _, item := range items {
		if !yield(item, nil) {
			return false
		}
	}
	return true
}
