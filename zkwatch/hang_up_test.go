package zkwatch

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
)

func TestHangUpIsExplainedWheneverItIsNoticed(t *testing.T) {
	withTLS := Options{TLS: &tls.Config{}}
	tests := []struct {
		name string
		opt  Options
		dial func() (net.Conn, error)
	}{
		{name: "connecting", dial: resetOnlyOnTry(1)},
		{name: "connecting to the second address", opt: Options{lookupHost: resolveToThreeAddresses},
			dial: resetOnlyOnTry(2)},
		{name: "writing", dial: dialClosed(syscall.EPIPE)},
		{name: "reading", dial: dialClosed(nil)},
		{name: "writing the TLS hello", opt: withTLS, dial: dialClosed(syscall.EPIPE)},
		{name: "reading the TLS hello", opt: withTLS, dial: dialClosed(nil)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			err := firstDialError(t, tt.opt, tt.dial)

			wantError(t, "Dial", err, "closed the connection without an answer", "maxClientCnxns")
		})
	}
}

func TestServerThatIsDownHasNotHungUp(t *testing.T) {
	refuse := func() (net.Conn, error) { return nil, syscall.ECONNREFUSED }

	err := firstDialError(t, Options{}, refuse)

	wantError(t, "Dial", err, "cannot connect to ZooKeeper")
	if strings.Contains(err.Error(), "maxClientCnxns") {
		t.Errorf("got the error %q, want no mention of a connection limit", err)
	}
}

// firstDialError returns the error of the first attempt to connect through dial.
func firstDialError(t *testing.T, opt Options, dial func() (net.Conn, error)) error {
	ctx, cancel := context.WithCancelCause(t.Context())
	defer cancel(nil)
	opt.Servers = "a"
	opt.Dialer = func(context.Context, string, string) (net.Conn, error) { return dial() }
	opt.OnState = func(state State) {
		if state.Err != nil {
			cancel(state.Err)
		}
	}

	if _, err := Dial(ctx, opt); err == nil {
		t.Fatal("Dial succeeded, want an error")
	}
	return context.Cause(ctx)
}

// resetOnlyOnTry returns a dial function whose nth connection is reset. All others are refused.
func resetOnlyOnTry(n int) func() (net.Conn, error) {
	return func() (net.Conn, error) {
		n--
		if n == 0 {
			return nil, syscall.ECONNRESET
		}
		return nil, syscall.ECONNREFUSED
	}
}

// dialClosed returns a dial function whose connections the server has already closed.
func dialClosed(writeErr error) func() (net.Conn, error) {
	return func() (net.Conn, error) {
		clientEnd, _ := net.Pipe()
		return closedByServer{Conn: clientEnd, writeErr: writeErr}, nil
	}
}

type closedByServer struct {
	net.Conn
	writeErr error // nil if the client has not learned of the close when it writes
}

func (c closedByServer) Read([]byte) (int, error) { return 0, io.EOF }

func (c closedByServer) Write(p []byte) (int, error) {
	if c.writeErr != nil {
		return 0, c.writeErr
	}
	return len(p), nil
}
