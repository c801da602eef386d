package wire

import (
	"bufio"
	"context"
	"net"
	"sync/atomic"
)

// responseBufferSize is the size of a brokerConn's read buffer, in bytes.
const responseBufferSize = 16 << 10

// A brokerConn is a broker connection with a dedicated goroutine that reads responses, so that a
// disconnect is detected even while the connection is idle.
type brokerConn struct {
	net.Conn
	responses chan []byte // frames without their length prefix

	stopAutoClose func() bool   // keeps the context from closing the connection
	closing       chan struct{} // closed by close

	ended chan struct{} // closed when the reading goroutine exits
	err   error         // why it exited; set before ended is closed
}

// newBrokerConn starts reading responses from c, and closes c when ctx is done. It keeps connected
// true for as long as it reads.
func newBrokerConn(ctx context.Context, c net.Conn, connected *atomic.Bool) *brokerConn {
	b := &brokerConn{
		Conn:      c,
		responses: make(chan []byte),
		closing:   make(chan struct{}),
		ended:     make(chan struct{}),
	}
	b.stopAutoClose = context.AfterFunc(ctx, func() { c.Close() })

	connected.Store(true)
	go func() {
		defer close(b.ended)
		b.err = b.read()
		connected.Store(false)
	}()
	return b
}

// read sends each frame to b.responses until the connection fails or is closed.
func (b *brokerConn) read() error {
	r := bufio.NewReaderSize(b.Conn, responseBufferSize)
	for {
		frame, err := readFrame(r, minResponseFrame, MaxFrameSize)
		if err != nil {
			return err
		}

		select {
		case b.responses <- frame:
		case <-b.closing:
			return net.ErrClosed
		}
	}
}

// close closes the connection and waits for the reading goroutine to exit.
func (b *brokerConn) close() {
	b.stopAutoClose()
	close(b.closing)
	b.Conn.Close()
	<-b.ended
}
