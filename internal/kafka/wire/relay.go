package wire

import (
	"context"
	"fmt"
	"net"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A Relay configures request forwarding. Clients take the controller for an ordinary broker, so
// they also send it requests that it doesn't handle. A Server checks the client's permissions and
// forwards those requests to a registered broker under this process's own identity.
//
// The functions are called from each connection's goroutines.
type Relay struct {
	// Versions returns the versions that every registered broker supports, by API key.
	Versions func() map[int16]model.VersionRange
	// Dial connects to a registered broker on Listener, and returns that broker's ID.
	Dial func(ctx context.Context) (net.Conn, int32, error)
	// Listener is the inter-broker listener, the only one for which this process has credentials.
	Listener string
	// NoAuthorizer reports whether the brokers are known to allow every client everything.
	NoAuthorizer func() bool
}

// relayedKeys are the requests that are forwarded.
var relayedKeys = []int16{
	int16(kmsg.FindCoordinator), int16(kmsg.InitProducerID),
	int16(kmsg.DescribeACLs), int16(kmsg.CreateACLs), int16(kmsg.DeleteACLs),
	int16(kmsg.DescribeConfigs), int16(kmsg.AlterConfigs), int16(kmsg.IncrementalAlterConfigs),
	int16(kmsg.DescribeClientQuotas), int16(kmsg.AlterClientQuotas),
	int16(kmsg.DescribeUserSCRAMCredentials),
}

// readOnlyRelayedKeys are the forwarded requests that count as read-only.
var readOnlyRelayedKeys = []kmsg.Key{
	kmsg.FindCoordinator,
	kmsg.DescribeACLs,
	kmsg.DescribeConfigs,
	kmsg.DescribeClientQuotas,
	kmsg.DescribeUserSCRAMCredentials,
}

// findAPI returns the api for key, whether the server handles that request itself or forwards it.
func (s *Server) findAPI(key int16) (api, bool) {
	if a, ok := s.apis[key]; ok {
		return a, true
	}
	if !slices.Contains(relayedKeys, key) {
		return api{}, false
	}
	a, ok := s.relayedAPIs()[key]
	return a, ok
}

// relayedAPIs returns the requests that can be forwarded now, in the versions that the brokers
// support and kmsg can decode.
func (s *Server) relayedAPIs() map[int16]api {
	apis := map[int16]api{}
	if s.opt.Relay == nil {
		return apis
	}

	versions := s.opt.Relay.Versions()
	for _, key := range relayedKeys {
		if supported, ok := versions[key]; ok {
			maxDecodable := kmsg.RequestForKey(key).MaxVersion()
			apis[key] = api{key: key, minVersion: supported.Min, maxVersion: min(supported.Max, maxDecodable), relay: true}
		}
	}
	return apis
}

// A forwardedRequest is a client request that is being forwarded to a broker.
type forwardedRequest struct {
	call       *call
	frame      []byte // as the client sent it, without the length prefix
	ready      chan<- reply
	addDenials responseEdit // adds the errors for the parts that were denied; may be nil
}

// A responseEdit modifies a broker's response before it is relayed to the client.
type responseEdit = func(kmsg.Response)

// relay queues a request for forwarding. It responds directly if the request is denied, or if it
// alters this process's own configs.
func (sc *serverConn) relay(c *call, frame []byte, ready chan<- reply) error {
	request := forwardedRequest{call: c, frame: frame, ready: ready}
	key := kmsg.Key(c.request.Key())
	switch {
	case c.rules != nil: // this process has ACLs to check
		var denied kmsg.Response
		denied, request.addDenials = authorizeForwarding(c)
		if denied != nil {
			ready <- localReply{call: c, response: denied}
			return nil
		}

	case !slices.Contains(readOnlyRelayedKeys, key) && !sc.server.opt.Relay.NoAuthorizer():
		// The client would take an error code as final. If the connection is closed instead, it can
		// ask a broker, which checks the client's own permissions.
		return fmt.Errorf("%s was not forwarded: the brokers may have an authorizer, and kstate has none", key.Name())
	}

	if response := alterOwnConfigs(c); response != nil {
		if request.addDenials != nil {
			request.addDenials(response)
		}
		ready <- localReply{call: c, response: response}
		return nil
	}

	if sc.upstream == nil {
		sc.upstream = &upstream{sc: sc, requests: make(chan forwardedRequest, sc.server.opt.MaxUnanswered)}
		sc.relaying.Go(sc.upstream.run)
	}
	sc.upstream.requests <- request
	return nil
}
