package requesttest

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// StubBrokers are stub brokers that respond to every request from a controller with success, and do
// nothing else. They either pass each request to a callback, or measure when LeaderAndIsr requests
// arrive (see AwaitLeaderAndISR).
type StubBrokers struct {
	t         testing.TB
	IDs       []int32
	Ports     map[int32]int32                          // by broker ID
	onRequest func(broker int32, request kmsg.Request) // nil when measuring

	mu              sync.Mutex
	arrivalsByEpoch map[int32]*arrivals
}

// arrivals records when the brokers received a LeaderAndIsr request of one controller epoch.
type arrivals struct {
	latest   map[int32]time.Time // by broker ID
	complete chan struct{}       // closed once every broker has received one
}

// StartStubBrokers starts a stub broker on loopback for each ID. onRequest is called before each
// response. If it is nil, the brokers measure arrival times instead.
func StartStubBrokers(t testing.TB, onRequest func(broker int32, request kmsg.Request), ids ...int32) *StubBrokers {
	t.Helper()
	a := &StubBrokers{t: t, IDs: ids, Ports: map[int32]int32{}, onRequest: onRequest, arrivalsByEpoch: map[int32]*arrivals{}}
	for _, id := range ids {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { listener.Close() })
		a.Ports[id] = int32(listener.Addr().(*net.TCPAddr).Port)
		go a.accept(id, listener)
	}
	return a
}

func (a *StubBrokers) accept(broker int32, listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		go a.serve(broker, conn)
	}
}

// serve responds to requests until the controller closes the connection or sends an invalid request.
func (a *StubBrokers) serve(broker int32, conn net.Conn) {
	defer conn.Close()
	in := bufio.NewReaderSize(conn, 64<<10)
	var size [4]byte
	for {
		if _, err := io.ReadFull(in, size[:]); err != nil {
			return
		}
		frame := make([]byte, binary.BigEndian.Uint32(size[:]))
		if _, err := io.ReadFull(in, frame); err != nil {
			return
		}

		response, err := a.handle(broker, frame, time.Now())
		if err != nil {
			a.t.Logf("broker %d: %v", broker, err)
			return
		}
		if _, err := conn.Write(response); err != nil {
			return
		}
	}
}

// handle decodes one request and returns the encoded response.
func (a *StubBrokers) handle(broker int32, frame []byte, arrivedAt time.Time) ([]byte, error) {
	reader := kbin.Reader{Src: frame}
	key := reader.Int16()
	version := reader.Int16()
	correlationID := reader.Int32()
	reader.NullableString() // the client ID
	request := kmsg.RequestForKey(key)
	if request == nil || reader.Complete() != nil {
		return nil, fmt.Errorf("invalid request header with API key %d", key)
	}
	request.SetVersion(version)
	if request.IsFlexible() {
		kmsg.SkipTags(&reader)
	}
	body := reader.Src

	// When measuring, don't decode a LeaderAndIsr until every broker has one. Decoding 100,000
	// partitions would take CPU time from the controller, and real brokers don't respond at once either.
	if a.onRequest == nil && key == kmsg.LeaderAndISR.Int16() {
		allArrived := a.recordArrival(broker, controllerEpochOf(body, version), arrivedAt)
		<-allArrived
	}

	if err := request.ReadFrom(body); err != nil {
		return nil, fmt.Errorf("%s version %d: %w", kmsg.NameForKey(key), version, err)
	}
	if a.onRequest != nil {
		a.onRequest(broker, request)
	}
	return encodeResponse(correlationID, successResponse(request)), nil
}

// controllerEpochOf reads the controller epoch from the body of a LeaderAndIsr request.
func controllerEpochOf(body []byte, version int16) int32 {
	reader := kbin.Reader{Src: body}
	reader.Int32() // the controller's ID
	if version >= 7 {
		reader.Bool() // whether it is a KRaft controller
	}
	return reader.Int32()
}

// recordArrival records a LeaderAndIsr request. It returns a channel that is closed once every broker
// has received one of this epoch.
func (a *StubBrokers) recordArrival(broker, epoch int32, at time.Time) <-chan struct{} {
	arrived := a.arrivalsOf(epoch)
	a.mu.Lock()
	defer a.mu.Unlock()

	_, repeated := arrived.latest[broker]
	arrived.latest[broker] = at
	if !repeated && len(arrived.latest) == len(a.IDs) {
		close(arrived.complete)
	}
	return arrived.complete
}

func (a *StubBrokers) arrivalsOf(epoch int32) *arrivals {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.arrivalsByEpoch[epoch] == nil {
		a.arrivalsByEpoch[epoch] = &arrivals{latest: map[int32]time.Time{}, complete: make(chan struct{})}
	}
	return a.arrivalsByEpoch[epoch]
}

// AwaitLeaderAndISR waits until every broker has received a LeaderAndIsr request of the given controller epoch, and
// returns the time at which the last one arrived.
func (a *StubBrokers) AwaitLeaderAndISR(epoch int32, limit time.Duration) time.Time {
	a.t.Helper()
	arrived := a.arrivalsOf(epoch)
	select {
	case <-arrived.complete:
	case <-time.After(limit):
		a.t.Fatalf("not every broker received a LeaderAndIsr of epoch %d within %v", epoch, limit)
	}

	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.MaxFunc(slices.Collect(maps.Values(arrived.latest)), time.Time.Compare)
}
