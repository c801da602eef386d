package broker

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"net"
	"strconv"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A link is a broker's connection to the controller. It carries one request at a time.
type link struct {
	conn              net.Conn
	in                *bufio.Reader
	clientID          string
	correlation       int32 // of the latest request
	maxAlterPartition int16 // the controller's highest version of AlterPartition, or unsupported
}

const (
	connectTimeout = 10 * time.Second // socket.connection.setup.timeout.ms
	noTimeout      = 0

	noSupportedVersion = -1 // stands for the highest version of a request that the controller doesn't support
)

// connectToController connects to the controller named in the metadata cache and asks for its API
// versions. It returns nil if any of that fails.
func (proc *process) connectToController() *link {
	to, ok := proc.controllerEndpoint()
	if !ok {
		return nil
	}
	l, err := proc.connect(to)
	if err != nil {
		return nil
	}
	if err := l.negotiate(); err != nil {
		proc.disconnect(l)
		return nil
	}
	return l
}

// controllerEndpoint looks up the controller's endpoint in the metadata cache.
//
// Kafka: MetadataCacheControllerNodeProvider.
func (proc *process) controllerEndpoint() (e model.Endpoint, ok bool) {
	proc.cluster.withLock(func() {
		cache := proc.replicas.cache
		e, ok = cache.endpoint(cache.controller, proc.broker.settings.Listener)
	})
	return e, ok
}

// connect opens a connection to the controller. The connection is closed when the process ends or
// the broker is cut off from the controller.
func (proc *process) connect(to model.Endpoint) (*link, error) {
	b := proc.broker
	if b.Behavior().ControllerCut {
		return nil, proc.cutOffError()
	}

	dialer := net.Dialer{Timeout: connectTimeout}
	conn, err := dialer.DialContext(proc.ctx, "tcp", net.JoinHostPort(to.Host, strconv.Itoa(int(to.Port))))
	if err != nil {
		return nil, err
	}
	conn = proc.cluster.clock.Conn(conn)

	// The broker may have been killed or cut off while it was dialing.
	proc.cluster.update(func() {
		if !proc.alive() || b.behavior.ControllerCut {
			conn.Close()
			err = proc.cutOffError()
			return
		}
		proc.sockets.toController[conn] = struct{}{}
	})
	if err != nil {
		return nil, err
	}

	return &link{
		conn:              conn,
		in:                bufio.NewReader(conn),
		clientID:          strconv.Itoa(int(b.id)),
		maxAlterPartition: noSupportedVersion,
	}, nil
}

func (proc *process) cutOffError() error {
	return fmt.Errorf("broker %d is cut off from the controller", proc.broker.id)
}

func (proc *process) disconnect(l *link) {
	l.conn.Close()
	proc.cluster.update(func() { delete(proc.sockets.toController, l.conn) })
}

// callController is like l.call, but also emits the events Sent and Returned.
func (proc *process) callController(l *link, req kmsg.Request, timeout time.Duration) (kmsg.Response, error) {
	proc.emitIfAlive(Event{Kind: Sent, Request: req})
	resp, err := l.call(req, timeout)
	proc.emitIfAlive(Event{Kind: Returned, Request: req, Response: resp, Err: err})
	return resp, err
}

// call sends a request and returns its decoded response.
func (l *link) call(req kmsg.Request, timeout time.Duration) (kmsg.Response, error) {
	frame, err := l.roundTrip(req, timeout)
	if err != nil {
		return nil, err
	}
	return parseResponse(frame, req, l.correlation)
}

// roundTrip sends a request and returns the frame of its response.
func (l *link) roundTrip(req kmsg.Request, timeout time.Duration) ([]byte, error) {
	var deadline time.Time
	if timeout > noTimeout {
		deadline = time.Now().Add(timeout)
	}
	if err := l.conn.SetDeadline(deadline); err != nil {
		return nil, err
	}

	l.correlation++
	if _, err := l.conn.Write(appendRequest(nil, req, l.correlation, l.clientID)); err != nil {
		return nil, err
	}
	return readFrame(l.in, maxRequestBytes)
}

// negotiate asks the controller for its API versions and sets l.maxAlterPartition.
//
// Kafka: NetworkClient.handleApiVersionsResponse.
func (l *link) negotiate() error {
	req := kmsg.NewPtrApiVersionsRequest()
	req.Version = 3
	req.ClientSoftwareName = "apache-kafka-java"
	req.ClientSoftwareVersion = "3.9.0"

	frame, err := l.roundTrip(req, connectTimeout)
	if err == nil && isUnsupportedVersion(frame) {
		req.Version = 0
		frame, err = l.roundTrip(req, connectTimeout)
	}
	if err != nil {
		return err
	}

	response, err := parseResponse(frame, req, l.correlation)
	if err != nil {
		return err
	}
	resp := response.(*kmsg.ApiVersionsResponse)
	if resp.ErrorCode != codeNone {
		return fmt.Errorf("ApiVersions is answered with error %d", resp.ErrorCode)
	}

	for _, api := range resp.ApiKeys {
		if api.ApiKey == keyAlterPartition {
			l.maxAlterPartition = api.MaxVersion
		}
	}
	return nil
}

// isUnsupportedVersion reports whether the frame of an ApiVersions response has the error
// UNSUPPORTED_VERSION. Such a response is in version 0, so it can't be decoded in the request's
// version. But in every version, the error code comes right after the correlation ID.
func isUnsupportedVersion(frame []byte) bool {
	const errorCodeBytes = 2
	if len(frame) < correlationBytes+errorCodeBytes {
		return false
	}
	return int16(binary.BigEndian.Uint16(frame[correlationBytes:])) == codeUnsupportedVersion
}
