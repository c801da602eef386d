package wire

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// relayTo serves with a relay whose far ends come on the channel.
func relayTo(t *testing.T, refusals int) (*oldTestServer, <-chan net.Conn) {
	far := make(chan net.Conn, 10)
	return newTestServer(t, func(o *ServerOptions) {
		o.Relay = &Relay{
			Versions: func() map[int16]model.VersionRange {
				return map[int16]model.VersionRange{10: {Min: 1, Max: 4}, 32: {Min: 1, Max: 2}, 50: {Max: 0}, 99: {Max: 3}}
			},
			Listener: "PLAINTEXT",
			Dial: func(context.Context) (net.Conn, int32, error) {
				if refusals > 0 {
					refusals--
					return nil, 0, errors.New("refused")
				}
				near, distant := net.Pipe()
				far <- distant
				return near, 1, nil
			},
		}
	}), far
}

// What any broker may be asked goes there and back byte for byte, and keeps its
// place among what is answered here.
func TestRelay(t *testing.T) {
	ts, far := relayTo(t, 2)
	c := ts.connect()
	find := kmsg.NewPtrFindCoordinatorRequest()
	find.CoordinatorKeys = []string{"group"}
	c.send(find, 4, 7)
	c.send(kmsg.NewPtrListGroupsRequest(), 3, 8)
	broker := take(t, far, "connection to a broker")
	got, err := readFrame(bufio.NewReader(broker), 8, MaxFrameSize)
	want := kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, find, 7)[4:]
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("handed on %x, %v, want %x", got, err, want)
	}
	body := slices.Concat([]byte{0, 0, 0, 7}, []byte("whatever the broker says"))
	if _, err := broker.Write(slices.Concat(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body)); err != nil {
		t.Fatal(err)
	}
	if f := c.read(); !slices.Equal(f, body) {
		t.Errorf("answered %x, want %x", f, body)
	}
	if a := c.receive(&kmsg.ListGroupsRequest{Version: 3}, 8).(*kmsg.ListGroupsResponse); a.ErrorCode != 0 || len(a.Groups) > 0 {
		t.Errorf("groups %+v", a)
	}

	q := kmsg.NewPtrApiVersionsRequest()
	var ranges []int16
	for _, k := range ask[*kmsg.ApiVersionsResponse](c, q, 0).ApiKeys {
		if slices.Contains(relayedKeys, k.ApiKey) || k.ApiKey == 99 {
			ranges = append(ranges, k.ApiKey, k.MinVersion, k.MaxVersion)
		}
	}
	if want := []int16{10, 1, 4, 32, 1, 2, 50, 0, 0}; !slices.Equal(ranges, want) {
		t.Errorf("ApiVersions lists %v, want %v", ranges, want)
	}
	if a := ask[*kmsg.FindCoordinatorResponse](c, kmsg.NewPtrFindCoordinatorRequest(), 0); a.ErrorCode != int16(model.ErrUnsupportedVersion) {
		t.Errorf("a version that brokers do not take: %+v", a)
	}

	// The broker goes away in between: the next one is asked.
	broker.Close()
	c.send(find, 4, 9)
	second := take(t, far, "second connection to a broker")
	if _, err := readFrame(bufio.NewReader(second), 8, MaxFrameSize); err != nil {
		t.Fatal(err)
	}
	// And this one in the middle of a request: whether it took it is not known.
	second.Close()
	if f := c.read(); f != nil {
		t.Errorf("answered %x", f)
	}
	if err := take(t, ts.failures, "failure"); !strings.Contains(err.Error(), "pass on a request with key 10 to a broker") {
		t.Errorf("failure %v", err)
	}
}

// forwardToBroker1 relays to a broker without an authorizer, on another listener than the client's.
func forwardToBroker1(o *ServerOptions, asked *atomic.Int32) {
	o.Cluster = func() Cluster { return Cluster{View: goldenCluster().View, Self: &model.Broker{ID: 1000}} }
	versions := map[int16]model.VersionRange{}
	for _, key := range relayedKeys {
		versions[key] = model.VersionRange{Max: 4}
	}
	o.Relay = &Relay{
		Listener:     "INTERNAL",
		Versions:     func() map[int16]model.VersionRange { return versions },
		NoAuthorizer: func() bool { return true },
		Dial: func(context.Context) (net.Conn, int32, error) {
			near, far := net.Pipe()
			go configures(far, asked)
			return near, 1, nil
		},
	}
}

func TestCoordinatorsHaveTheirAddressOnTheClientsListener(t *testing.T) {
	c := newTestServer(t, func(o *ServerOptions) { forwardToBroker1(o, new(atomic.Int32)) }).connect()
	q := kmsg.NewPtrFindCoordinatorRequest()
	q.CoordinatorKeys = []string{"on broker 2", "on an unknown broker"}
	for v := range int16(4) {
		if a := ask[*kmsg.FindCoordinatorResponse](c, q, v); a.ErrorCode != 0 || a.Host != "two" || a.Port != 9092 {
			t.Errorf("version %d: %+v", v, a)
		}
	}
	found := ask[*kmsg.FindCoordinatorResponse](c, q, 4).Coordinators
	if found[0].Host != "two" || found[1].Host != "" || found[1].ErrorCode != int16(errCoordinatorNotAvailable) {
		t.Errorf("version 4: %+v", found)
	}
}

func TestRelayWithoutBrokers(t *testing.T) {
	ts, _ := relayTo(t, relayDials)
	c := ts.connect()
	c.send(kmsg.NewPtrFindCoordinatorRequest(), 2, 1)
	if f := c.read(); f != nil {
		t.Errorf("answered %x", f)
	}
	if err := take(t, ts.failures, "failure"); !strings.Contains(err.Error(), "refused") {
		t.Errorf("failure %v", err)
	}
}

// A broker that does not answer does not hold a connection that has ended.
func TestRelayEndsWithItsClient(t *testing.T) {
	ts, far := relayTo(t, 0)
	c := ts.connect()
	c.send(kmsg.NewPtrFindCoordinatorRequest(), 2, 1)
	broker := take(t, far, "connection to a broker")
	if _, err := readFrame(bufio.NewReader(broker), 8, MaxFrameSize); err != nil {
		t.Fatal(err)
	}
	c.c.Close()
	if _, err := broker.Read(make([]byte, 1)); err == nil {
		t.Error("the connection to the broker stays")
	}
}
