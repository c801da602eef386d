package wire

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// API keys that get special treatment.
const (
	controlledShutdownKey int16 = 7
	apiVersionsKey        int16 = 18
)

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

// An api describes how the server handles one Kafka request type, in versions min through max.
// Unless the request is relayed to a broker, it is handled in one of two ways:
//
//   - local builds the response directly. If it returns nil, the connection is closed without a response.
//   - ask converts the request for the controller, or returns a response that rejects it
//     immediately. Later, answer converts the controller's reply to a response, returning false if
//     the reply is for a different kind of request.
type api struct {
	key, minVersion, maxVersion int16
	relay                       bool // the request is forwarded to a broker
	local                       func(*call) kmsg.Response
	toController                func(*call) (model.Request, kmsg.Response)
	toClient                    func(*call, model.Response) (kmsg.Response, bool)
}

// unsupportedAPI stands for a request type or version that the server doesn't handle.
var unsupportedAPI = api{key: -1}

func (a api) isUnsupported() bool { return a.key == unsupportedAPI.key }

// servedAPIs returns the requests that every Server handles itself, and lists in ApiVersions. To
// support another request, add a file for it and a line here.
func servedAPIs() []api {
	return []api{
		produceAPI(),
		fetchAPI(),
		metadataAPI(),
		controlledShutdownAPI(),
		joinGroupAPI(),
		listGroupsAPI(),
		saslHandshakeAPI(),
		apiVersionsAPI(),
		createTopicsAPI(),
		deleteTopicsAPI(),
		describeLogDirsAPI(),
		saslAuthenticateAPI(),
		createPartitionsAPI(),
		electLeadersAPI(),
		alterPartitionReassignmentsAPI(),
		listPartitionReassignmentsAPI(),
		alterPartitionAPI(),
		updateFeaturesAPI(),
		describeClusterAPI(),
		listTransactionsAPI(),
		allocateProducerIDsAPI(),
	}
}

// localAPI returns the api for request type Q, to which the server responds by itself.
func localAPI[Q kmsg.Request](minVersion, maxVersion int16, respond func(*call, Q) kmsg.Response) api {
	var zero Q
	return api{
		key:        zero.Key(),
		minVersion: minVersion,
		maxVersion: maxVersion,
		local:      func(c *call) kmsg.Response { return respond(c, c.request.(Q)) },
	}
}

// controllerAPI returns the api for request type Q, to which the controller replies with an A.
func controllerAPI[Q kmsg.Request, A model.Response](
	minVersion, maxVersion int16,
	ask func(*call, Q) (model.Request, kmsg.Response),
	answer func(*call, Q, A) kmsg.Response,
) api {
	var zero Q
	return api{
		key:          zero.Key(),
		minVersion:   minVersion,
		maxVersion:   maxVersion,
		toController: func(c *call) (model.Request, kmsg.Response) { return ask(c, c.request.(Q)) },
		toClient: func(c *call, response model.Response) (kmsg.Response, bool) {
			typed, ok := response.(A)
			if !ok {
				return nil, false
			}
			return answer(c, c.request.(Q), typed), true
		},
	}
}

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
