package client

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/security"
	"kstate/model"
)

// hangUp stands for a controller that carries out a request, and closes the connection.
const hangUp model.KafkaError = -100

// scriptedBroker is a cluster of one broker. It answers the requests that change something
// with the codes of its script, one after the other.
type scriptedBroker struct {
	port   int32
	script []model.KafkaError
	old    bool // as Kafka 2.3
	// alwaysCreates has no version of Metadata that can name a topic without creating it, as Kafka 0.10.
	alwaysCreates bool
	// expires closes a connection at the request after a change, as after connections.max.reauth.ms.
	expires bool
	changes atomic.Int32
}

func (b *scriptedBroker) client(t *testing.T) *Client {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	b.port = int32(l.Addr().(*net.TCPAddr).Port)
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go b.serve(conn)
		}
	}()
	c, err := New([]string{l.Addr().String()}, security.Channel{Protocol: security.Plaintext})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

func (b *scriptedBroker) serve(conn net.Conn) {
	defer conn.Close()
	expired := false
	for {
		var size uint32
		if binary.Read(conn, binary.BigEndian, &size) != nil {
			return
		}
		frame := make([]byte, size)
		if _, err := io.ReadFull(conn, frame); err != nil {
			return
		}
		resp := kmsg.ResponseForKey(int16(binary.BigEndian.Uint16(frame)))
		resp.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
		if expired || !b.fill(resp) {
			return
		}
		key := kmsg.Key(resp.Key())
		expired = b.expires && (key == kmsg.ElectLeaders || key == kmsg.AlterPartitionAssignments)
		out := append(make([]byte, 4), frame[4:8]...) // the correlation id
		if resp.IsFlexible() && resp.Key() != kmsg.ApiVersions.Int16() {
			out = append(out, 0)
		}
		out = resp.AppendTo(out)
		binary.BigEndian.PutUint32(out, uint32(len(out)-4))
		if _, err := conn.Write(out); err != nil {
			return
		}
	}
}

// fill returns false if there is to be no answer.
func (b *scriptedBroker) fill(resp kmsg.Response) bool {
	code := model.ErrNone
	next := func() int16 {
		code = b.script[min(int(b.changes.Add(1)), len(b.script))-1]
		return int16(code)
	}
	switch r := resp.(type) {
	case *kmsg.ApiVersionsResponse:
		versions := map[kmsg.Key]int16{kmsg.ApiVersions: 3, kmsg.Metadata: 9, kmsg.ElectLeaders: 2, kmsg.AlterPartitionAssignments: 0}
		if b.old {
			versions = map[kmsg.Key]int16{kmsg.ApiVersions: 2, kmsg.Metadata: 8, kmsg.ElectLeaders: 0}
		}
		if b.alwaysCreates {
			versions[kmsg.Metadata] = 3
		}
		for key, newest := range versions {
			r.ApiKeys = append(r.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: newest})
		}
	case *kmsg.MetadataResponse:
		r.ControllerID, r.Brokers = 1, []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "127.0.0.1", Port: b.port}}
	case *kmsg.ElectLeadersResponse:
		r.ErrorCode = next()
	case *kmsg.AlterPartitionAssignmentsResponse:
		r.ErrorCode = next()
	}
	return code != hangUp
}

// franz-go repeats a request only on a connection that has worked before, so each case begins
// with a request that succeeds.
func TestAChangeIsCarriedOutAtMostOnce(t *testing.T) {
	tp := model.TP("t", 0)
	for request, send := range map[string]func(context.Context, *Client) error{
		"cancel": func(ctx context.Context, c *Client) error {
			_, err := c.Reassign(ctx, []model.ReassignmentTarget{{TopicPartition: tp, Cancel: true}}, time.Minute)
			return err
		},
		"election": func(ctx context.Context, c *Client) error {
			_, err := c.ElectLeaders(ctx, model.UncleanElection, []model.TopicPartition{tp}, time.Minute)
			return err
		},
	} {
		for name, c := range map[string]struct {
			broker *scriptedBroker
			sent   int32
			err    string
		}{
			"the connection breaks":      {&scriptedBroker{script: []model.KafkaError{model.ErrNone, hangUp, model.ErrElectionNotNeeded}}, 2, "it may have been carried out"},
			"the controller has moved":   {&scriptedBroker{script: []model.KafkaError{model.ErrNone, model.ErrNotController, model.ErrNone}}, 3, ""},
			"the authentication expires": {&scriptedBroker{expires: true, script: []model.KafkaError{model.ErrNone}}, 2, ""},
			"a permission is missing":    {&scriptedBroker{script: []model.KafkaError{model.ErrClusterAuthorizationFailed}}, 1, "Alter"},
			"the controller is old":      {&scriptedBroker{old: true, script: []model.KafkaError{model.ErrNone}}, 0, "nothing was sent: the controller is too old"},
		} {
			client := c.broker.client(t)
			err := send(t.Context(), client)
			if err == nil {
				err = send(t.Context(), client)
			}
			if sent := c.broker.changes.Load(); sent != c.sent || (err == nil) != (c.err == "") || err != nil && !strings.Contains(err.Error(), c.err) {
				t.Errorf("%s, %s: sent %d times, error %v; want %d and %q", request, name, sent, err, c.sent, c.err)
			}
		}
	}
}
