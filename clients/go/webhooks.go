package synod

import (
	"context"
	"net/http"
)

// CreateWebhook creates a webhook for future events. Only a new one has its Secret. See also [ErrSecretLost].
func (l *Ledger) CreateWebhook(ctx context.Context, id string, request WebhookRequest) (Webhook, error) {
	webhook, a, err := ask[Webhook](ctx, http.MethodPut, l.at("webhooks", id), request)
	webhook.IsNew = a.is(http.StatusCreated)
	if err == nil && a.followsUnknown && !webhook.IsNew {
		err = ErrSecretLost
	}
	return webhook, err
}

// Webhook returns a webhook, with its status.
func (l *Ledger) Webhook(ctx context.Context, id string) (Webhook, error) {
	return get[Webhook](ctx, l.at("webhooks", id))
}

// Webhooks returns all webhooks of the ledger.
func (l *Ledger) Webhooks(ctx context.Context) ([]Webhook, error) {
	all, err := get[WebhookList](ctx, l.at("webhooks"))
	return all.Webhooks, err
}

// ChangeWebhookURL changes the address. Waiting events go there at once.
func (l *Ledger) ChangeWebhookURL(ctx context.Context, id, url string) (Webhook, error) {
	return call[Webhook](ctx, http.MethodPatch, l.at("webhooks", id), map[string]string{"url": url})
}

// NewWebhookSecret makes a new Secret. The old one signs too for a day.
func (l *Ledger) NewWebhookSecret(ctx context.Context, id string) (Webhook, error) {
	return call[Webhook](ctx, http.MethodPost, l.at("webhooks", id, "secret"), nil)
}

// DeleteWebhook deletes a webhook, and returns it as it was.
func (l *Ledger) DeleteWebhook(ctx context.Context, id string) (Webhook, error) {
	return call[Webhook](ctx, http.MethodDelete, l.at("webhooks", id), nil)
}

// ReplayWebhook resumes a webhook after a cursor, from "start", or with "" where it stopped.
func (l *Ledger) ReplayWebhook(ctx context.Context, id, after string) (Webhook, error) {
	body := struct {
		After string `json:"after,omitzero"`
	}{after}
	return call[Webhook](ctx, http.MethodPost, l.at("webhooks", id, "replay"), body)
}

// FailedEvents returns the events that a webhook's receiver has refused while it took others.
func (l *Ledger) FailedEvents(ctx context.Context, webhook string) ([]FailedEvent, error) {
	failed, err := get[FailedEvents](ctx, l.at("webhooks", webhook, "failed"))
	return failed.Events, err
}

// RetryFailedEvents sends one failed event again, or with "" all.
func (l *Ledger) RetryFailedEvents(ctx context.Context, webhook, event string) ([]FailedEvent, error) {
	r := l.at("webhooks", webhook, "failed")
	if event != "" {
		r = r.at(event)
	}
	failed, err := call[FailedEvents](ctx, http.MethodPost, r.at("retry"), nil)
	return failed.Events, err
}

// ForgetFailedEvent takes a failed event off the list.
func (l *Ledger) ForgetFailedEvent(ctx context.Context, webhook, event string) error {
	_, err := call[FailedEvents](ctx, http.MethodDelete, l.at("webhooks", webhook, "failed", event), nil)
	return err
}
