package wire

import (
	"maps"
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// clientSoftware matches a valid name or version of a client's software, such as "apache-kafka-java"
// or "3.9.0". Kafka: ApiVersionsRequest.isValid.
var clientSoftware = regexp.MustCompile(`^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$`)

// apiVersionsAPI lists the requests that the server handles or forwards. The response has no
// features, and its default feature epoch of -1 tells the client that they are unknown.
func apiVersionsAPI() api {
	return localAPI(upToVersion(4), func(c *call, q *kmsg.ApiVersionsRequest) kmsg.Response {
		out := q.ResponseKind().(*kmsg.ApiVersionsResponse)
		if q.Version >= 3 && !hasValidSoftware(q) {
			out.ErrorCode = int16(model.ErrInvalidRequest)
			return out
		}

		apis := c.conn.server.relayedAPIs()
		maps.Copy(apis, c.conn.server.apis)
		for _, key := range slices.Sorted(maps.Keys(apis)) {
			out.ApiKeys = append(out.ApiKeys, apiVersion(apis[key]))
		}
		return out
	})
}

func hasValidSoftware(q *kmsg.ApiVersionsRequest) bool {
	return clientSoftware.MatchString(q.ClientSoftwareName) && clientSoftware.MatchString(q.ClientSoftwareVersion)
}

// unsupportedApiVersions returns the response to an ApiVersions request of an unknown version. It
// uses version 0, which every client can read, and lists the versions that the client may try.
// Kafka: ApiVersionsRequest.getErrorResponse.
func unsupportedApiVersions() kmsg.Response {
	out := kmsg.NewPtrApiVersionsResponse()
	out.ErrorCode = int16(model.ErrUnsupportedVersion)
	out.ApiKeys = []kmsg.ApiVersionsResponseApiKey{apiVersion(apiVersionsAPI())}
	return out
}

func apiVersion(a api) kmsg.ApiVersionsResponseApiKey {
	k := kmsg.NewApiVersionsResponseApiKey()
	k.ApiKey = a.key
	k.MinVersion = a.minVersion
	k.MaxVersion = a.maxVersion
	return k
}
