package wire

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// API keys that get special treatment.
const (
	controlledShutdownKey int16 = 7
	apiVersionsKey        int16 = 18
)

// An api describes how the server handles one Kafka request type. The request is relayed to a
// broker, handled locally, or passed to the controller.
type api struct {
	key                    int16
	minVersion, maxVersion int16

	// relay is true if the request is forwarded to a broker.
	relay bool

	// local builds the response directly. If it returns nil, the connection is closed without a
	// response.
	local func(*call) kmsg.Response

	// toController converts the request for the controller, or returns a response that rejects it
	// immediately. Later, toClient converts the controller's reply to a response. It returns false if
	// the reply is for a different kind of request.
	toController func(*call) (_ model.Request, rejection kmsg.Response)
	toClient     func(*call, model.Response) (kmsg.Response, bool)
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

// upToVersion returns the range of versions from 0 through newest.
func upToVersion(newest int16) model.VersionRange { return model.VersionRange{Min: 0, Max: newest} }

// localAPI returns the api for request type Q, to which the server responds by itself.
func localAPI[Q kmsg.Request](versions model.VersionRange, respond func(*call, Q) kmsg.Response) api {
	var zero Q
	return api{
		key:        zero.Key(),
		minVersion: versions.Min,
		maxVersion: versions.Max,
		local:      func(c *call) kmsg.Response { return respond(c, c.request.(Q)) },
	}
}

// controllerAPI returns the api for request type Q, to which the controller replies with an A.
func controllerAPI[Q kmsg.Request, A model.Response](
	versions model.VersionRange,
	toController func(*call, Q) (model.Request, kmsg.Response),
	toClient func(*call, Q, A) kmsg.Response,
) api {
	var zero Q
	return api{
		key:          zero.Key(),
		minVersion:   versions.Min,
		maxVersion:   versions.Max,
		toController: func(c *call) (model.Request, kmsg.Response) { return toController(c, c.request.(Q)) },
		toClient: func(c *call, response model.Response) (kmsg.Response, bool) {
			typed, ok := response.(A)
			if !ok {
				return nil, false
			}
			return toClient(c, c.request.(Q), typed), true
		},
	}
}
