package synod

import (
	"encoding/json"
	"fmt"
	"net/url"
	"reflect"
	"strings"
	"time"
)

// When is a moment (see [At]), or the beginning of a day, month, quarter or year of the ledger, such as "2026-01-31".
type When string

// At returns a moment, cut to microseconds.
func At(t time.Time) When { return When(t.UTC().Format("2006-01-02T15:04:05.000000Z")) }

// Ptr returns a pointer to a copy of the value, for optional fields whose zero value has a meaning.
func Ptr[T any](value T) *T { return &value }

// decode reads an answer. JSON without any field of the model is no answer of this API.
func decode[T any](body []byte) (T, error) {
	var model, none T
	if err := json.Unmarshal(body, &model); err != nil {
		return none, fmt.Errorf("%w: %s", ErrProtocol, err.Error())
	}
	if reflect.ValueOf(model).IsZero() {
		return none, fmt.Errorf("%w: it is no %T", ErrProtocol, model)
	}
	return model, nil
}

// queryOf returns the fields of a filter that are set, under their JSON names.
func queryOf(filter any) url.Values {
	query, fields := url.Values{}, reflect.ValueOf(filter)
	for i := range fields.NumField() {
		if fields.Field(i).IsZero() {
			continue
		}
		name, _, _ := strings.Cut(fields.Type().Field(i).Tag.Get("json"), ",")
		switch value := reflect.Indirect(fields.Field(i)).Interface().(type) {
		case []string:
			query[name] = value
		case map[string]string:
			for key, item := range value {
				query.Set(name+"."+key, item)
			}
		default:
			query.Set(name, fmt.Sprint(value))
		}
	}
	return query
}
