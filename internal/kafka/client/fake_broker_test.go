package client

import (
	"encoding/binary"
	"io"
	"net"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// A fakeBroker is a cluster of one broker, which is also the controller. It responds to changes
// (elections and reassignments) with the error codes in its script, and repeats the last code once
// the script runs out. For example, this broker rejects the first change and accepts the rest:
//
//	&fakeBroker{script: []model.KafkaError{model.ErrNotController, model.ErrNone}}
type fakeBroker struct {
	script []model.KafkaError

	// kafka23 limits the broker to the API versions of Kafka 2.3.
	kafka23 bool
	// alwaysAutoCreates limits Metadata to the versions that can't turn off the automatic creation
	// of topics, as in Kafka 0.10.
	alwaysAutoCreates bool
	// sessionsExpire makes the broker close a connection at the first request that follows a
	// change, as it does after connections.max.reauth.ms.
	sessionsExpire bool

	// acceptOnce makes the broker accept the next change without counting it or advancing the script.
	acceptOnce atomic.Bool

	port    int32
	changes atomic.Int32 // the number of changes that the broker has processed
}

// hangUp, in a script, makes the broker process the change and close the connection without
// responding.
const hangUp model.KafkaError = -100

// start starts the broker and returns a client for it.
func (b *fakeBroker) start(t *testing.T) *Client {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	b.port = int32(listener.Addr().(*net.TCPAddr).Port)
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go b.serve(conn)
		}
	}()

	client, err := New([]string{listener.Addr().String()}, security.Channel{Protocol: security.Plaintext})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func (b *fakeBroker) serve(conn net.Conn) {
	defer conn.Close()
	expired := false
	for {
		header, err := readRequest(conn)
		if err != nil || expired {
			return
		}

		response := header.key.Response()
		response.SetVersion(header.version)
		if code := b.process(response); code == hangUp {
			return
		}
		if err := writeResponse(conn, header.correlationID, response); err != nil {
			return
		}

		isChange := header.key == kmsg.ElectLeaders || header.key == kmsg.AlterPartitionAssignments
		expired = b.sessionsExpire && isChange
	}
}

// process fills in the response to a request and returns its error code.
func (b *fakeBroker) process(response kmsg.Response) model.KafkaError {
	code := model.ErrNone
	switch r := response.(type) {
	case *kmsg.ApiVersionsResponse:
		for key, version := range b.maxVersions() {
			r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: version})
		}
	case *kmsg.MetadataResponse:
		r.ControllerID = 1
		r.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "127.0.0.1", Port: b.port}}
	case *kmsg.ElectLeadersResponse:
		code = b.advanceScript()
		r.ErrorCode = int16(code)
	case *kmsg.AlterPartitionAssignmentsResponse:
		code = b.advanceScript()
		r.ErrorCode = int16(code)
	}
	return code
}

// advanceScript counts a change and returns the error code for it.
func (b *fakeBroker) advanceScript() model.KafkaError {
	if b.acceptOnce.Swap(false) {
		return model.ErrNone
	}
	count := int(b.changes.Add(1))
	return b.script[min(count, len(b.script))-1]
}

func (b *fakeBroker) maxVersions() map[kmsg.Key]int16 {
	versions := map[kmsg.Key]int16{
		kmsg.ApiVersions:               3,
		kmsg.Metadata:                  9,
		kmsg.ElectLeaders:              2,
		kmsg.AlterPartitionAssignments: 0,
	}
	if b.kafka23 {
		versions = map[kmsg.Key]int16{kmsg.ApiVersions: 2, kmsg.Metadata: 8, kmsg.ElectLeaders: 0}
	}
	if b.alwaysAutoCreates {
		versions[kmsg.Metadata] = 3
	}
	return versions
}

type requestHeader struct {
	key           kmsg.Key
	version       int16
	correlationID uint32
}

// readRequest reads one request and returns its header.
func readRequest(conn net.Conn) (requestHeader, error) {
	var size uint32
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return requestHeader{}, err
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(conn, frame); err != nil {
		return requestHeader{}, err
	}
	return requestHeader{
		key:           kmsg.Key(binary.BigEndian.Uint16(frame)),
		version:       int16(binary.BigEndian.Uint16(frame[2:])),
		correlationID: binary.BigEndian.Uint32(frame[4:]),
	}, nil
}

func writeResponse(conn net.Conn, correlationID uint32, response kmsg.Response) error {
	frame := binary.BigEndian.AppendUint32(nil, correlationID)
	if response.IsFlexible() && response.Key() != kmsg.ApiVersions.Int16() {
		frame = append(frame, 0) // the header has no tagged fields
	}
	frame = response.AppendTo(frame)

	size := binary.BigEndian.AppendUint32(nil, uint32(len(frame)))
	_, err := conn.Write(append(size, frame...))
	return err
}
