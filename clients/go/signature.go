package synod

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

var errSecrets = fmt.Errorf("%w: a webhook is verified with one or more secrets, each whsec_ and base64", ErrInvalidArgument)

// VerifyWebhook returns the event of a request that the service has signed within five minutes (Standard Webhooks 1.0.0), or
// [ErrInvalidWebhook]. The body must be exactly as it came. During a change of the secret, pass the old and the new one.
// An event may come twice, with the same ID.
func VerifyWebhook(body []byte, header http.Header, secrets ...string) (LedgerEvent, error) {
	if len(secrets) == 0 {
		return LedgerEvent{}, errSecrets
	}
	id, sent := header.Get("Webhook-Id"), header.Get("Webhook-Timestamp")
	signatures := strings.Fields(strings.Join(header.Values("Webhook-Signature"), " "))
	isSigned := false
	for _, secret := range secrets {
		encoded, ok := strings.CutPrefix(strings.TrimSpace(secret), "whsec_")
		key, err := base64.StdEncoding.DecodeString(encoded)
		if !ok || err != nil || len(key) == 0 {
			return LedgerEvent{}, errSecrets
		}
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(id + "." + sent + "."))
		mac.Write(body)
		own := base64.StdEncoding.AppendEncode([]byte("v1,"), mac.Sum(nil))
		for _, signature := range signatures {
			isSigned = hmac.Equal(own, []byte(signature)) || isSigned
		}
	}

	var why string
	switch seconds, err := strconv.ParseUint(sent, 10, 62); {
	case id == "" || len(signatures) == 0 || err != nil:
		why = "the header webhook-id, webhook-timestamp or webhook-signature is missing or malformed"
	case !isSigned:
		why = "no signature fits: the secret is another one, or the body is not exactly as it came"
	case time.Since(time.Unix(int64(seconds), 0)).Abs() > 5*time.Minute:
		why = "its time is more than five minutes from now: it is a replay, or one of the two clocks is wrong"
	default:
		return decode[LedgerEvent](body)
	}
	return LedgerEvent{}, fmt.Errorf("%w: %s", ErrInvalidWebhook, why)
}
