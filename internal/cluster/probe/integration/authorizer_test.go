package integration_test

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// An authorizer is a proxy for one broker. It lets clients describe only some topics, and counts the
// denials that Kafka would log. Kafka: KafkaApis, AuthHelper.filterByAuthorized.
type authorizer struct {
	allowed []string
	port    int32

	denials    atomic.Int32
	unknowns   atomic.Int32 // allowed topics that a request has named, and that the broker doesn't know
	groupLists atomic.Int32 // ListGroups requests, which precede each OffsetFetch
}

func startAuthorizer(t *testing.T, target model.Endpoint, allowed []string) *authorizer {
	a := &authorizer{allowed: allowed}
	a.port = listen(t, func(client net.Conn) {
		a.serve(client, net.JoinHostPort(target.Host, strconv.Itoa(int(target.Port))))
	})
	return a
}

func (a *authorizer) serve(client net.Conn, brokerAddress string) {
	defer client.Close()
	broker, err := net.Dial("tcp", brokerAddress)
	if err != nil {
		return
	}
	defer broker.Close()

	for {
		request, err := readFrame(client)
		if err != nil {
			return
		}
		writeFrame(broker, request)
		response, err := readFrame(broker)
		if err != nil {
			return
		}
		writeFrame(client, a.authorize(decodeRequest(request), response))
	}
}

// authorize counts what req is denied, and returns the response that the client gets.
func (a *authorizer) authorize(req kmsg.Request, response []byte) []byte {
	switch req := req.(type) {
	case *kmsg.MetadataRequest:
		return a.hideTopics(req, response)
	case *kmsg.ListGroupsRequest:
		a.groupLists.Add(1)
	case *kmsg.ListOffsetsRequest:
		for _, t := range req.Topics {
			if a.denies(t.Topic) {
				a.denials.Add(1)
			}
		}
	}
	return response
}

func (a *authorizer) denies(topic string) bool { return !slices.Contains(a.allowed, topic) }

// hideTopics rejects the denied topics that req names. If it names none, they are left out without a trace.
func (a *authorizer) hideTopics(req *kmsg.MetadataRequest, response []byte) []byte {
	const headerLength = 5 // the correlation ID, and no tags
	resp := req.ResponseKind().(*kmsg.MetadataResponse)
	if err := resp.ReadFrom(response[headerLength:]); err != nil {
		panic(err)
	}

	var shown []kmsg.MetadataResponseTopic
	for _, t := range resp.Topics {
		switch {
		case !a.denies(*t.Topic):
			if model.KafkaError(t.ErrorCode) == model.ErrUnknownTopicOrPartition {
				a.unknowns.Add(1)
			}
			shown = append(shown, t)
		case req.Topics != nil:
			a.denials.Add(1)
			denial := kmsg.MetadataResponseTopic{Topic: t.Topic, ErrorCode: int16(model.ErrTopicAuthorizationFailed)}
			shown = append(shown, denial)
		}
	}
	resp.Topics = shown
	return resp.AppendTo(slices.Clone(response[:headerLength]))
}

func decodeRequest(frame []byte) kmsg.Request {
	header := kbin.Reader{Src: frame}
	req := kmsg.RequestForKey(header.Int16())
	req.SetVersion(header.Int16())
	header.Int32()          // the correlation ID
	header.NullableString() // the client ID
	if req.IsFlexible() {
		kmsg.SkipTags(&header)
	}

	if err := req.ReadFrom(header.Src); err != nil {
		panic(err)
	}
	return req
}

func readFrame(from io.Reader) ([]byte, error) {
	var size uint32
	if err := binary.Read(from, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	_, err := io.ReadFull(from, frame)
	return frame, err
}

func writeFrame(to io.Writer, frame []byte) {
	to.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...))
}
