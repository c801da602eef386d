package wire

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// Kafka's keys that are used by name.
const (
	controlledShutdownKey int16 = 7
	apiVersionsKey        int16 = 18
)

// Errors for clients that the model does not have.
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
	key, min, max int16
	relay         bool // passed on to a broker
	local         func(*call) kmsg.Response
	ask           func(*call) (model.Request, kmsg.Response)
	answer        func(*call, model.Response) (kmsg.Response, bool)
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

// localAPI makes the api of a request that is answered here.
func localAPI[Q kmsg.Request](min, max int16, answer func(*call, Q) kmsg.Response) api {
	var zero Q
	return api{key: zero.Key(), min: min, max: max, local: func(c *call) kmsg.Response { return answer(c, c.request.(Q)) }}
}

// controllerAPI makes the api of a request that the controller answers.
func controllerAPI[Q kmsg.Request, A model.Response](min, max int16, ask func(*call, Q) (model.Request, kmsg.Response), answer func(*call, Q, A) kmsg.Response) api {
	var zero Q
	return api{key: zero.Key(), min: min, max: max,
		ask: func(c *call) (model.Request, kmsg.Response) { return ask(c, c.request.(Q)) },
		answer: func(c *call, a model.Response) (kmsg.Response, bool) {
			typed, ok := a.(A)
			if !ok {
				return nil, false
			}
			return answer(c, c.request.(Q), typed), true
		}}
}

// unsupportedResponse answers a request that is not served with UNSUPPORTED_VERSION. If its response
// cannot say so in that version, the connection is closed.
func unsupportedResponse(c *call) (kmsg.Response, error) {
	key, version := c.request.Key(), c.request.GetVersion()
	if key == apiVersionsKey {
		return unsupportedApiVersions(), nil
	}
	if version >= 0 && version <= c.request.MaxVersion() {
		silent := c.request.ResponseKind().AppendTo(nil)
		if r := errorResponse(c.request, int16(model.ErrUnsupportedVersion), nil); !bytes.Equal(r.AppendTo(nil), silent) {
			return r, nil
		}
	}
	return nil, fmt.Errorf("%s version %d is not served, and its response cannot say so", kmsg.NameForKey(key), version)
}

// errorResponse is a response with an error for the whole request, if it has a place for that.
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
func groupByTopic[E any](results []E, topic func(*E) string) [][]E {
	var out [][]E
	at := map[string]int{}
	for i := range results {
		name := topic(&results[i])
		g, ok := at[name]
		if !ok {
			g = len(out)
			at[name] = g
			out = append(out, nil)
		}
		out[g] = append(out[g], results[i])
	}
	return out
}

// errorMessage is null for success, else the text or the error's name.
func errorMessage(e model.KafkaError, text string) *string {
	switch {
	case e == model.ErrNone:
		return nil
	case text == "":
		text = e.String()
	}
	return &text
}

// distinct sorts partitions and removes duplicates. With asked, an empty list stays empty
// and does not become nil, which would mean all.
func distinct(list []model.TopicPartition, asked bool) []model.TopicPartition {
	slices.SortFunc(list, model.TopicPartition.Compare)
	list = slices.Compact(list)
	if list == nil && asked {
		list = []model.TopicPartition{}
	}
	return list
}
