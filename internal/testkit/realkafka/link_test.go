package realkafka

import (
	"io"
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestCutFollowerBlocksOnlyThatFollowerUntilAdmitted(t *testing.T) {
	const (
		cutFollower   = "broker-2-fetcher-0"
		otherFollower = "broker-3-fetcher-0"
	)

	// A server that echoes each request stands in for the broker.
	link := startLink(t)
	listen(t, link.target, func(conn net.Conn) {
		defer conn.Close()
		_, _ = io.Copy(conn, conn)
	})

	link.CutFollower(2)
	if getsThrough(t, link, cutFollower) {
		t.Errorf("%s got through after the cut, want it blocked", cutFollower)
	}
	if !getsThrough(t, link, otherFollower) {
		t.Errorf("%s is blocked, want it to get through", otherFollower)
	}

	link.Admit(2)
	if !getsThrough(t, link, cutFollower) {
		t.Errorf("%s is still blocked after it was admitted", cutFollower)
	}
}

// getsThrough sends a request with the given client ID over the link, and reports whether it is echoed.
func getsThrough(t *testing.T, link *Link, clientID string) bool {
	t.Helper()
	conn, err := net.Dial("tcp", link.address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	const correlationID = 1
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID))
	request := formatter.AppendRequest(nil, kmsg.NewPtrFetchRequest(), correlationID)
	if _, err := conn.Write(request); err != nil {
		return false
	}

	echo := make([]byte, len(request))
	_, err = io.ReadFull(conn, echo)
	return err == nil
}
