package synod

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
)

// Batch opens, submits, posts, voids and reverses in one request, with a result for each item.
// If independent items fail, it returns all results and an [ItemsError]. An atomic batch is refused as a whole, with Problem.Item.
func (l *Ledger) Batch(ctx context.Context, batch BatchRequest) ([]ItemResult, error) {
	if len(batch.Items) == 0 {
		return []ItemResult{}, nil
	}
	schedule := l.transport.policy.begin()
	results, err := l.askBatch(ctx, batch)
	if err != nil {
		return nil, err
	}
	for !batch.Atomic && !batch.Preview && slices.ContainsFunc(results, isTransient) && schedule.wait(ctx, 0) {
		if !l.repeatItems(ctx, batch.Items, results) {
			break
		}
	}
	var failed []ItemResult
	for _, result := range results {
		if result.Err() != nil {
			failed = append(failed, result)
		}
	}
	if failed != nil {
		return results, &ItemsError{failed}
	}
	return results, nil
}

// repeatItems submits the items that failed transiently, updates their results, and reports whether the service answered.
func (l *Ledger) repeatItems(ctx context.Context, items []BatchItem, results []ItemResult) bool {
	var again BatchRequest
	var places []int
	for i, result := range results {
		if isTransient(result) {
			again.Items, places = append(again.Items, items[i]), append(places, i)
		}
	}
	answers, err := l.askBatch(ctx, again)
	if errors.Is(err, ErrOutcomeUnknown) || errors.Is(err, ErrProtocol) {
		markUnknown(results)
	}
	for n, answer := range answers {
		// An unknown outcome stays unknown: a later 503 is only about the later request.
		if i := places[n]; results[i].Status != http.StatusGatewayTimeout || !isTransient(answer) {
			results[i] = answer
		}
	}
	return err == nil
}

func (l *Ledger) askBatch(ctx context.Context, batch BatchRequest) ([]ItemResult, error) {
	a, err := l.at("batches").send(ctx, http.MethodPost, batch, !batch.Preview)
	if err != nil {
		return nil, err
	}
	answer, err := decode[BatchResults](a.body)
	if err != nil {
		return nil, err
	}
	if len(answer.Results) != len(batch.Items) {
		return nil, fmt.Errorf("%w: a batch of %d was answered with %d results", ErrProtocol, len(batch.Items), len(answer.Results))
	}
	if a.followsUnknown {
		markUnknown(answer.Results)
	}
	return answer.Results, nil
}

func isTransient(r ItemResult) bool { return r.Status == 429 || r.Status == 503 || r.Status == 504 }

func markUnknown(results []ItemResult) {
	problem := ItemProblem{Type: problemPrefix + "outcome-unknown", Title: "Outcome unknown", Detail: "Repeat the item with the same id."}
	for i, result := range results {
		if isTransient(result) {
			results[i] = ItemResult{ID: result.ID, Status: http.StatusGatewayTimeout, Problem: &problem}
		}
	}
}
