package wire

import (
	"context"
	"encoding/binary"
	"net"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A fakeUpstream is broker 1, to which a server forwards the requests that it doesn't handle itself:
//
//	upstream := new(fakeUpstream)
//	server := startServer(t, withRelayTo(upstream))
//
// It counts the requests and lets them all succeed. See respond for what the responses contain.
type fakeUpstream struct {
	requests atomic.Int32
}

// withRelayTo is an option of startServer. It makes the server node 1000 of goldenCluster, which
// forwards to upstream. The brokers have no authorizer, and the server reaches them on another
// listener than the one that its own clients use.
func withRelayTo(upstream *fakeUpstream) func(*ServerOptions) {
	return func(o *ServerOptions) {
		o.Cluster = func() Cluster { return Cluster{View: goldenCluster().View, Self: &model.Broker{ID: 1000}} }
		o.Relay = &Relay{
			Listener:     "INTERNAL",
			Versions:     relayedVersionsUpTo(4),
			NoAuthorizer: func() bool { return true },
			Dial:         upstream.dial,
		}
	}
}

// relayedVersionsUpTo returns a Relay.Versions for brokers that support all the forwarded APIs.
func relayedVersionsUpTo(newest int16) func() map[int16]model.VersionRange {
	versions := map[int16]model.VersionRange{}
	for _, key := range relayedKeys {
		versions[key] = model.VersionRange{Max: newest}
	}
	return func() map[int16]model.VersionRange { return versions }
}

func (u *fakeUpstream) dial(context.Context) (net.Conn, int32, error) {
	serverEnd, brokerEnd := net.Pipe()
	go u.serve(brokerEnd)
	return serverEnd, broker1, nil
}

func (u *fakeUpstream) serve(conn net.Conn) {
	defer conn.Close()
	for {
		frame, err := readFrame(conn, minRequestFrame, MaxFrameSize)
		if err != nil {
			return
		}
		u.requests.Add(1)

		request, err := decodeRequestFrame(frame)
		if err != nil {
			return
		}
		correlationID := int32(binary.BigEndian.Uint32(frame[keySize+versionSize:]))
		encoded, err := encodeResponse(u.respond(request), correlationID)
		if err != nil {
			return
		}
		if _, err := conn.Write(encoded); err != nil {
			return
		}
	}
}

func decodeRequestFrame(frame []byte) (kmsg.Request, error) {
	request := kmsg.RequestForKey(requestKey(frame))
	request.SetVersion(int16(binary.BigEndian.Uint16(frame[keySize:])))

	body, err := new(call).readClientID(frame[minRequestFrame:])
	if err == nil && request.IsFlexible() {
		body, err = skipTags(body)
	}
	if err != nil {
		return nil, err
	}
	return request, request.ReadFrom(body)
}

// respond returns a successful response to request. It is empty, except for three APIs.
func (u *fakeUpstream) respond(request kmsg.Request) kmsg.Response {
	switch request := request.(type) {
	case *kmsg.FindCoordinatorRequest:
		// The coordinators are brokers 2, 3 and so on, with their addresses on the internal listener.
		response := request.ResponseKind().(*kmsg.FindCoordinatorResponse)
		response.NodeID = 2
		response.Host = "internal"
		for i, key := range request.CoordinatorKeys {
			coordinator := kmsg.FindCoordinatorResponseCoordinator{Key: key, NodeID: int32(2 + i), Host: "internal"}
			response.Coordinators = append(response.Coordinators, coordinator)
		}
		return response

	case *kmsg.DescribeConfigsRequest:
		// Each resource has one config, whose value is the resource name that reached the broker.
		response := request.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, resource := range request.Resources {
			result := kmsg.NewDescribeConfigsResponseResource()
			result.ResourceType = resource.ResourceType
			result.ResourceName = resource.ResourceName
			result.Configs = []kmsg.DescribeConfigsResponseResourceConfig{{Name: "asked.for", Value: &resource.ResourceName}}
			response.Resources = append(response.Resources, result)
		}
		return response

	case *kmsg.IncrementalAlterConfigsRequest:
		response := request.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		for _, resource := range request.Resources {
			result := kmsg.NewIncrementalAlterConfigsResponseResource()
			result.ResourceType = resource.ResourceType
			result.ResourceName = resource.ResourceName
			response.Resources = append(response.Resources, result)
		}
		return response

	default:
		return request.ResponseKind()
	}
}
