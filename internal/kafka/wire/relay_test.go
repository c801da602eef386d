package wire

import (
	"context"
	"encoding/binary"
	"errors"
	"net"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// The server forwards some requests, such as FindCoordinator, to a broker. In these tests, the test
// itself plays that broker, as well as the client (see server_helpers_test.go). The number that
// follows a request is its version.

// unknownAPIKey is an API that the brokers support, but the server doesn't know.
const unknownAPIKey = 99

// startRelayServer starts a server whose first failedDials attempts to connect to a broker fail.
// The broker's end of each later connection arrives on the returned channel.
func startRelayServer(t *testing.T, failedDials int) (*testServer, <-chan net.Conn) {
	t.Helper()
	brokerVersions := map[int16]model.VersionRange{
		kmsg.FindCoordinator.Int16():              {Min: 1, Max: 4},
		kmsg.DescribeConfigs.Int16():              {Min: 1, Max: 2},
		kmsg.DescribeUserSCRAMCredentials.Int16(): {Min: 0, Max: 0},
		unknownAPIKey:                             {Min: 0, Max: 3},
	}
	brokerConns := make(chan net.Conn, 10)
	relay := &Relay{
		Listener: "PLAINTEXT",
		Versions: func() map[int16]model.VersionRange { return brokerVersions },
		Dial: func(context.Context) (net.Conn, int32, error) {
			if failedDials > 0 {
				failedDials--
				return nil, 0, errors.New("refused")
			}
			serverEnd, brokerEnd := net.Pipe()
			brokerConns <- brokerEnd
			return serverEnd, broker1, nil
		},
	}
	return startServer(t, func(o *ServerOptions) { o.Relay = relay }), brokerConns
}

// acceptForwarded waits for a connection to the broker, and returns it with its first request.
func acceptForwarded(t *testing.T, brokerConns <-chan net.Conn) (net.Conn, []byte) {
	t.Helper()
	conn := waitFor(t, brokerConns, "a connection to the broker")
	frame, err := readFrame(conn, minRequestFrame, MaxFrameSize)
	if err != nil {
		t.Fatal(err)
	}
	return conn, frame
}

// respondWithGibberish sends a response that has a valid correlation ID but can't be decoded, and
// returns its frame.
func respondWithGibberish(t *testing.T, broker net.Conn, sent sentRequest) []byte {
	t.Helper()
	frame := binary.BigEndian.AppendUint32(nil, uint32(sent.correlationID))
	frame = append(frame, "whatever the broker says"...)
	if _, err := broker.Write(withLengthPrefix(frame)); err != nil {
		t.Fatal(err)
	}
	return frame
}

func newFindCoordinatorRequest(groups ...string) *kmsg.FindCoordinatorRequest {
	request := kmsg.NewPtrFindCoordinatorRequest()
	request.CoordinatorKeys = groups
	return request
}

func TestRelayForwardsFramesUnchangedAndInOrder(t *testing.T) {
	server, brokerConns := startRelayServer(t, 2) // the third attempt to connect succeeds
	client := server.connect(t)
	client.lastCorrelationID = 6 // so that an ID of the server's own can't match by chance

	// The server forwards the first request and handles the second itself.
	find := newFindCoordinatorRequest("group")
	sentFind := client.send(find, 4)
	sentList := client.send(kmsg.NewPtrListGroupsRequest(), 3)

	broker, forwarded := acceptForwarded(t, brokerConns)
	if want := formatRequest(find, sentFind.correlationID)[lengthSize:]; !slices.Equal(forwarded, want) {
		t.Fatalf("the broker got %x, want %x", forwarded, want)
	}
	want := respondWithGibberish(t, broker, sentFind)

	if got := client.readFrame(); !slices.Equal(got, want) {
		t.Errorf("the client got %x, want %x", got, want)
	}
	groups := receive[*kmsg.ListGroupsResponse](client, sentList)
	checkCode(t, "ListGroups", groups.ErrorCode, model.ErrNone)
	checkEqual(t, "number of groups", len(groups.Groups), 0)
}

func TestRelayOffersOnlyVersionsThatBrokersSupport(t *testing.T) {
	server, _ := startRelayServer(t, 0)
	client := server.connect(t)

	var advertised []kmsg.ApiVersionsResponseApiKey
	for _, api := range roundTrip[*kmsg.ApiVersionsResponse](client, kmsg.NewPtrApiVersionsRequest(), 0).ApiKeys {
		if slices.Contains(relayedKeys, api.ApiKey) || api.ApiKey == unknownAPIKey {
			advertised = append(advertised, api)
		}
	}
	checkEqual(t, "forwarded APIs", advertised, []kmsg.ApiVersionsResponseApiKey{
		{ApiKey: kmsg.FindCoordinator.Int16(), MinVersion: 1, MaxVersion: 4},
		{ApiKey: kmsg.DescribeConfigs.Int16(), MinVersion: 1, MaxVersion: 2},
		{ApiKey: kmsg.DescribeUserSCRAMCredentials.Int16(), MinVersion: 0, MaxVersion: 0},
	})

	response := roundTrip[*kmsg.FindCoordinatorResponse](client, newFindCoordinatorRequest(), 0)
	checkCode(t, "FindCoordinator version 0", response.ErrorCode, model.ErrUnsupportedVersion)
}

func TestRelayReconnectsOnlyBetweenRequests(t *testing.T) {
	server, brokerConns := startRelayServer(t, 0)
	client := server.connect(t)
	find := newFindCoordinatorRequest("group")
	sent := client.send(find, 4)
	first, _ := acceptForwarded(t, brokerConns)
	respondWithGibberish(t, first, sent)
	client.readFrame()

	// The broker disconnects while idle, so the next request goes to a new connection.
	first.Close()
	client.send(find, 4)
	second, _ := acceptForwarded(t, brokerConns)

	// This one disconnects before responding. It may have executed the request, so there is no retry.
	second.Close()
	client.expectClosed()
	checkErrorContains(t, server.nextFailure(t), "pass on a request with key 10 to a broker")
}

func TestRelayClosesClientIfNoBrokerIsReachable(t *testing.T) {
	server, _ := startRelayServer(t, relayDials)
	client := server.connect(t)

	client.send(newFindCoordinatorRequest(), 2)

	client.expectClosed()
	checkErrorContains(t, server.nextFailure(t), "refused")
}

func TestRelayClosesBrokerConnectionWhenClientLeaves(t *testing.T) {
	server, brokerConns := startRelayServer(t, 0)
	client := server.connect(t)
	client.send(newFindCoordinatorRequest(), 2)
	broker, _ := acceptForwarded(t, brokerConns) // it never responds

	client.conn.Close()

	if _, err := broker.Read(make([]byte, 1)); err == nil {
		t.Error("the broker got more data, want its connection closed")
	}
}

// If the server reaches the brokers on another listener than the client does, it must replace the
// coordinator's address. The fakeUpstream names brokers 2 and 3, of which only 2 is registered.
func TestRelayTranslatesCoordinatorToClientListener(t *testing.T) {
	server := startServer(t, withRelayTo(new(fakeUpstream)))
	request := newFindCoordinatorRequest("on broker 2", "on an unknown broker")

	// Versions up to 3 look up a single coordinator.
	forEachVersion(t, 3, func(t *testing.T, version int16) {
		response := roundTrip[*kmsg.FindCoordinatorResponse](server.connect(t), request, version)
		checkCode(t, "response", response.ErrorCode, model.ErrNone)
		checkEqual(t, "host", response.Host, "two")
		checkEqual(t, "port", response.Port, 9092)
	})

	coordinators := roundTrip[*kmsg.FindCoordinatorResponse](server.connect(t), request, 4).Coordinators
	checkEqual(t, "host of broker 2", coordinators[0].Host, "two")
	checkEqual(t, "host of the unknown broker", coordinators[1].Host, "")
	checkCode(t, "unknown broker", coordinators[1].ErrorCode, errCoordinatorNotAvailable)
}
