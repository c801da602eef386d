package lab_test

import (
	"context"
	"encoding/binary"
	"io"
	"maps"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/model/znode"
)

// connectingCommands are commands that read a live cluster. ADDRESS stands for its ZooKeeper, and DIR
// for a temporary directory.
var connectingCommands = []string{
	"state --zookeeper ADDRESS",
	"why controller --zookeeper ADDRESS",
	"topics list --zookeeper ADDRESS",
	"topics describe a --zookeeper ADDRESS",
	"failover --zookeeper ADDRESS",
	"elect preview --strategy preferred --all --zookeeper ADDRESS",
	"export --out - --zookeeper ADDRESS",
	"reassign --list --zookeeper ADDRESS",
	"watch --zookeeper ADDRESS",
	"observe --headless --zookeeper ADDRESS",
	"admin --headless --audit-log DIR/1 --zookeeper ADDRESS",
	"control --headless --listener 127.0.0.1:0 --journal DIR/2 --zookeeper ADDRESS",
	"lab --headless --fork ADDRESS",
	"topics create --topic a --partitions 1 --replication-factor 1 --yes --audit-log DIR/3 --zookeeper ADDRESS",
	"elect run --strategy preferred --all --yes --audit-log DIR/4 --zookeeper ADDRESS",
	"controller move --yes --audit-log DIR/5 --zookeeper ADDRESS",
}

// A ZooKeeper that accepts connections but gives no useful responses must not make a command hang. The
// command must exit with "can't tell", and name the server.
func TestCommandsGiveUpOnBrokenZooKeeper(t *testing.T) {
	t.Parallel()
	disconnect := server.Verdict{Cut: server.CutBefore}
	throttle := server.Verdict{Code: model.CodeThrottledOp}
	ignore := server.Verdict{DropReply: true} // pings still get a response
	tests := []struct {
		name        string
		startServer serverStarter
	}{
		{"never responds", rawServer(func(conn net.Conn) { io.Copy(io.Discard, conn) })},
		{"responds with garbage", rawServer(respondWithGarbage)},
		{"disconnects on every request", zooKeeperFailingAfter(0, disconnect)},
		{"disconnects after two requests", zooKeeperFailingAfter(2, disconnect)},
		{"throttles every request", zooKeeperFailingAfter(0, throttle)},
		{"throttles after three requests", zooKeeperFailingAfter(3, throttle)},
		{"ignores every request", zooKeeperFailingAfter(0, ignore)},
		{"ignores requests after two", zooKeeperFailingAfter(2, ignore)},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			checkCommandsGiveUp(t, tt.startServer)
		})
	}
}

// checkCommandsGiveUp runs all connectingCommands concurrently, each against a server of its own.
func checkCommandsGiveUp(t *testing.T, startServer serverStarter) {
	type result struct {
		line, addr string
		out        clitest.Output
	}
	results := make(chan result, len(connectingCommands))
	running := map[string]bool{}
	dir := t.TempDir()
	for _, line := range connectingCommands {
		addr := startServer(t)
		expanded := strings.NewReplacer("ADDRESS", addr, "DIR", dir).Replace(line)
		running[line] = true
		go func() {
			results <- result{line, addr, runKstateContext(context.Background(), expanded+" --zookeeper-timeout 500ms")}
		}()
	}

	timeout := time.After(clitest.Timeout)
	for len(running) > 0 {
		select {
		case r := <-results:
			delete(running, r.line)
			if r.out.Code != clitest.ExitUnknown {
				t.Errorf("%s: got exit code %d, want %d; stderr:\n%s", r.line, r.out.Code, clitest.ExitUnknown, r.out.Err)
			}
			checkContains(t, "the stderr of "+r.line, r.out.Err, r.addr)
		case <-timeout:
			t.Fatalf("still running after %v: %q", clitest.Timeout, slices.Collect(maps.Keys(running)))
		}
	}
}

// A serverStarter starts a server that runs until the test ends.
type serverStarter func(t *testing.T) (addr string)

// rawServer passes each TCP connection to handle.
func rawServer(handle func(net.Conn)) serverStarter {
	return func(t *testing.T) string { return clitest.ListenWith(t, handle) }
}

// zooKeeperFailingAfter serves an empty Kafka cluster, but applies the fault to all requests after the
// first goodRequests.
func zooKeeperFailingAfter(goodRequests int32, fault server.Verdict) serverStarter {
	return func(t *testing.T) string {
		var requests atomic.Int32
		store := server.NewStore(server.Options{Intercept: func(server.Request) server.Verdict {
			if requests.Add(1) <= goodRequests {
				return server.Verdict{}
			}
			return fault
		}})
		emptyCluster := []server.Znode{{Path: znode.BrokersPath}, {Path: znode.BrokerIDsPath}, {Path: znode.TopicsPath}}
		if err := store.Load(emptyCluster); err != nil {
			t.Fatal(err)
		}

		zooKeeper := server.NewServer(store, server.ServerOptions{TickTime: 100 * time.Millisecond})
		addr, err := zooKeeper.Listen("127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { zooKeeper.Close() })
		return addr.String()
	}
}

// respondWithGarbage opens a session, and then answers each request with a valid header and a
// malformed body.
func respondWithGarbage(conn net.Conn) {
	for sessionOpen := false; ; sessionOpen = true {
		var prefix [4]byte
		if _, err := io.ReadFull(conn, prefix[:]); err != nil {
			return
		}
		// A four-letter command looks like a length of gigabytes, so don't allocate in advance.
		length := int64(binary.BigEndian.Uint32(prefix[:]))
		request, err := io.ReadAll(io.LimitReader(conn, length))
		if err != nil || int64(len(request)) < length {
			return
		}

		var response []byte
		if sessionOpen {
			response = append(response, request[:4]...)      // xid
			response = append(response, make([]byte, 12)...) // zxid, and no error
			response = append(response, "\xffrubbish"...)
		} else {
			response = binary.BigEndian.AppendUint32(response, 0)   // protocol version
			response = binary.BigEndian.AppendUint32(response, 500) // session timeout
			response = binary.BigEndian.AppendUint64(response, 1)   // session ID
			response = binary.BigEndian.AppendUint32(response, 16)  // password length
			response = append(response, make([]byte, 17)...)        // password, and not read-only
		}

		packet := binary.BigEndian.AppendUint32(nil, uint32(len(response)))
		if _, err := conn.Write(append(packet, response...)); err != nil {
			return
		}
	}
}
