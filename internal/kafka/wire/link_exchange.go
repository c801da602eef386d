package wire

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"kstate/internal/util/clock"
	"kstate/model"
)

// This file is the network side of a link: it connects to the broker, writes one request and reads
// the response. All of it runs on the link's sender goroutine.

// exchange connects if necessary, writes the request and reads the response.
func (l *link) exchange(q queuedRequest) (model.ControlResponse, error) {
	l.clockHold.acquire(l.opt.Clock)
	body, err := encodePayload(q.request, q.topics)
	if err != nil {
		return model.ControlResponse{}, err
	}
	if err := l.connect(); err != nil {
		return model.ControlResponse{}, err
	}

	header, err := headerOf(q.request)
	if err != nil {
		return model.ControlResponse{}, err
	}
	header.ControllerID = l.opt.ControllerID // becomes the client ID, which names this process
	l.correlationID++
	frameHeader, err := appendFrameHeader(nil, controlAPIs[q.request.Kind()], header, l.correlationID, body.size())
	if err != nil {
		return model.ControlResponse{}, err
	}

	frame, err := l.roundTrip(body.withHeader(frameHeader))
	if err != nil {
		return model.ControlResponse{}, err
	}
	return DecodeResponse(q.request, l.correlationID, frame)
}

// roundTrip writes a request and waits for the next response frame.
func (l *link) roundTrip(request net.Buffers) ([]byte, error) {
	timeout := l.opt.RequestTimeout
	deadline, cancel := l.opt.Clock.WithTimeout(context.Background(), timeout)
	defer cancel()

	if err := l.conn.SetWriteDeadline(time.Now().Add(timeout)); err != nil {
		return nil, err
	}
	if _, err := request.WriteTo(l.conn.Conn); err != nil {
		return nil, fmt.Errorf("write the request: %w", err)
	}

	// A simulated broker holds the clock itself while it is busy. If it hangs, the timeout must expire.
	l.clockHold.release()
	select {
	case frame := <-l.conn.responses:
		l.clockHold.acquire(l.opt.Clock)
		return frame, nil
	case <-l.conn.ended:
		if errors.Is(l.conn.err, io.EOF) {
			return nil, errors.New("the broker closed the connection before it answered")
		}
		return nil, fmt.Errorf("read the answer: %w", l.conn.err)
	case <-deadline.Done():
		return nil, fmt.Errorf("no answer within %v", timeout)
	}
}

// connect opens a connection, unless the current one is still usable.
func (l *link) connect() error {
	if l.conn != nil {
		select {
		case <-l.conn.ended:
			l.disconnect() // the broker closed it between two requests
		default:
			return nil
		}
	}

	ctx, cancel := l.opt.Clock.WithTimeout(l.ctx, l.opt.RequestTimeout)
	defer cancel()
	c, err := l.opt.Dialer(ctx, l.endpoint)
	if err != nil {
		return fmt.Errorf("connecting: %w", err)
	}
	l.conn = newBrokerConn(l.ctx, l.opt.Clock.Conn(c), &l.connected)
	return nil
}

func (l *link) disconnect() {
	if l.conn != nil {
		l.conn.close()
		l.conn = nil
	}
}

// A clockHold keeps a simulated clock from advancing while the sender is busy, so that a slow
// machine causes no timeouts (see clock.Clock.Work). The sender releases it before it waits for a
// request, a response or a timer. The zero value holds nothing.
type clockHold struct {
	endWork func() // nil before the first acquire
}

// acquire holds c until release is called. It ends the previous hold only after the new one has
// begun, so that the clock doesn't run in between.
func (h *clockHold) acquire(c *clock.Clock) {
	endWork := c.Work()
	h.release()
	h.endWork = endWork
}

// release lets the clock run again. Repeated calls are harmless.
func (h *clockHold) release() {
	if h.endWork != nil {
		h.endWork()
	}
}
