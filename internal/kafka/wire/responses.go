package wire

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file has the error codes and helpers with which the request handlers build their responses.

// Kafka's error codes that are sent to clients but not defined in package model.
const (
	errLeaderNotAvailable                 model.KafkaError = 5
	errReplicaNotAvailable                model.KafkaError = 9
	errCoordinatorNotAvailable            model.KafkaError = 15
	errNotCoordinator                     model.KafkaError = 16
	errListenerNotFound                   model.KafkaError = 72
	errUnsupportedSaslMechanism           model.KafkaError = 33
	errIllegalSaslState                   model.KafkaError = 34
	errGroupAuthorizationFailed           model.KafkaError = 30
	errTransactionalIDAuthorizationFailed model.KafkaError = 53
	errSaslAuthenticationFailed           model.KafkaError = 58
	ErrResourceNotFound                   model.KafkaError = 91
	errDuplicateResource                  model.KafkaError = 92
	errUnacceptableCredential             model.KafkaError = 93
	errMismatchedEndpointType             model.KafkaError = 114
	errUnsupportedEndpointType            model.KafkaError = 115
)

// unsupportedResponse returns an UNSUPPORTED_VERSION response to c. If the response can't express
// that in the request's version, it returns an error, which closes the connection.
func unsupportedResponse(c *call) (kmsg.Response, error) {
	key, version := c.request.Key(), c.request.GetVersion()
	if key == apiVersionsKey {
		return unsupportedApiVersions(), nil
	}

	if version >= 0 && version <= c.request.MaxVersion() {
		// This version has a top-level error code if setting one changes the encoded bytes.
		withoutError := c.request.ResponseKind().AppendTo(nil)
		response := errorResponse(c.request, int16(model.ErrUnsupportedVersion), nil)
		if !bytes.Equal(response.AppendTo(nil), withoutError) {
			return response, nil
		}
	}
	return nil, fmt.Errorf("%s version %d is not served, and its response cannot say so", kmsg.NameForKey(key), version)
}

// errorResponse returns an empty response to q with a top-level error code and message, as far as
// the response type has those fields.
func errorResponse(q kmsg.Request, code int16, text *string) kmsg.Response {
	out := q.ResponseKind()
	fields := reflect.ValueOf(out).Elem()
	if f := fields.FieldByName("ErrorCode"); f.IsValid() && f.Kind() == reflect.Int16 {
		f.SetInt(int64(code))
	}
	if f := fields.FieldByName("ErrorMessage"); f.IsValid() && text != nil {
		f.Set(reflect.ValueOf(text))
	}
	return out
}

// groupByTopic groups results by topic, in the order in which the topics first appear.
func groupByTopic[E any](results []E, topicOf func(*E) string) [][]E {
	var groups [][]E
	groupIndex := map[string]int{}
	for i := range results {
		topic := topicOf(&results[i])
		g, ok := groupIndex[topic]
		if !ok {
			g = len(groups)
			groupIndex[topic] = g
			groups = append(groups, nil)
		}
		groups[g] = append(groups[g], results[i])
	}
	return groups
}

// errorMessage returns the value of an ErrorMessage field: text, or e's name if text is empty. It
// returns nil for success.
func errorMessage(e model.KafkaError, text string) *string {
	switch {
	case e == model.ErrNone:
		return nil
	case text == "":
		text = e.String()
	}
	return &text
}

// sortAndDeduplicate sorts list in place and returns it without duplicates.
func sortAndDeduplicate(list []model.TopicPartition) []model.TopicPartition {
	slices.SortFunc(list, model.TopicPartition.Compare)
	return slices.Compact(list)
}
