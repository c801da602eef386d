package lab_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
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
)

// asking are the commands that read a live cluster. ADDRESS stands for it, and DIR for a
// directory.
var asking = []string{
	"state --zookeeper ADDRESS", "why controller --zookeeper ADDRESS", "topics list --zookeeper ADDRESS", "topics describe a --zookeeper ADDRESS",
	"failover --zookeeper ADDRESS", "elect preview --strategy preferred --all --zookeeper ADDRESS", "export --out - --zookeeper ADDRESS", "reassign --list --zookeeper ADDRESS",
	"watch --zookeeper ADDRESS", "observe --headless --zookeeper ADDRESS", "admin --headless --audit-log DIR/1 --zookeeper ADDRESS",
	"control --headless --listener 127.0.0.1:0 --journal DIR/2 --zookeeper ADDRESS", "lab --headless --fork ADDRESS",
	"topics create --topic a --partitions 1 --replication-factor 1 --yes --audit-log DIR/3 --zookeeper ADDRESS",
	"elect run --strategy preferred --all --yes --audit-log DIR/4 --zookeeper ADDRESS", "controller move --yes --audit-log DIR/5 --zookeeper ADDRESS",
}

// A server that accepts connections, but gives no useful answer, must not hold up a command.
func TestEveryCommandEndsWithAUselessServer(t *testing.T) {
	t.Parallel()
	cut, mute := server.Verdict{Cut: server.CutBefore}, server.Verdict{DropReply: true}
	busy := server.Verdict{Code: model.CodeThrottledOp}
	for name, listen := range map[string]func(*testing.T) string{
		"it says nothing":                  func(t *testing.T) string { return clitest.ListenWith(t, func(c net.Conn) { io.Copy(io.Discard, c) }) },
		"it talks nonsense":                func(t *testing.T) string { return clitest.ListenWith(t, talkNonsense) },
		"it closes at every request":       func(t *testing.T) string { return failingServer(t, 0, cut) },
		"it closes after some requests":    func(t *testing.T) string { return failingServer(t, 2, cut) },
		"it throttles every request":       func(t *testing.T) string { return failingServer(t, 0, busy) },
		"it throttles after some requests": func(t *testing.T) string { return failingServer(t, 3, busy) },
		"it answers only pings":            func(t *testing.T) string { return failingServer(t, 0, mute) },
		"it answers only pings any more":   func(t *testing.T) string { return failingServer(t, 2, mute) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			type end struct{ line, wrong string }
			ended := make(chan end, len(asking))
			running := map[string]bool{}
			for _, line := range asking {
				address := listen(t)
				args := strings.Fields(strings.NewReplacer("ADDRESS", address, "DIR", dir).Replace(line + " --zookeeper-timeout 500"))
				running[line] = true
				go func() {
					var errs bytes.Buffer
					e := end{line: line}
					code := clitest.Execute(context.Background(), args, strings.NewReader(""), io.Discard, &errs)
					if code != clitest.ExitUnknown || !strings.Contains(errs.String(), address) {
						e.wrong = fmt.Sprintf("exit code %d: %s", code, errs.String())
					}
					ended <- e
				}()
			}
			limit := time.After(clitest.Timeout)
			for len(running) > 0 {
				select {
				case e := <-ended:
					delete(running, e.line)
					if e.wrong != "" {
						t.Errorf("%s: %s", e.line, e.wrong)
					}
				case <-limit:
					t.Fatalf("these don't end: %q", slices.Collect(maps.Keys(running)))
				}
			}
		})
	}
}

// failingServer is a ZooKeeper with an empty Kafka cluster. After some requests, it treats
// all others in the same way.
func failingServer(t *testing.T, after int32, v server.Verdict) string {
	var requests atomic.Int32
	store := server.NewStore(server.Options{Intercept: func(server.Request) server.Verdict {
		if requests.Add(1) <= after {
			return server.Verdict{}
		}
		return v
	}})
	if err := store.Load([]server.Znode{{Path: model.BrokersPath}, {Path: model.BrokerIDsPath}, {Path: model.TopicsPath}}); err != nil {
		t.Fatal(err)
	}
	server := server.NewServer(store, server.ServerOptions{TickTime: 100 * time.Millisecond})
	address, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return address.String()
}

// talkNonsense opens a session, and then answers each request with success and rubbish.
func talkNonsense(c net.Conn) {
	session := uint64(0)
	for {
		var head [4]byte
		if _, err := io.ReadFull(c, head[:]); err != nil {
			return
		}
		// A four-letter command reads as a length of gigabytes, so nothing is allocated in advance.
		length := int64(binary.BigEndian.Uint32(head[:]))
		request, err := io.ReadAll(io.LimitReader(c, length))
		if err != nil || int64(len(request)) < length {
			return
		}
		var answer []byte
		if session == 0 {
			session = 1
			answer = binary.BigEndian.AppendUint32(answer, 0)       // version
			answer = binary.BigEndian.AppendUint32(answer, 500)     // timeout
			answer = binary.BigEndian.AppendUint64(answer, session) //
			answer = binary.BigEndian.AppendUint32(answer, 16)      // length of the password
			answer = append(answer, make([]byte, 17)...)            // password, not read-only
		} else {
			answer = append(answer, request[:4]...)      // xid
			answer = append(answer, make([]byte, 12)...) // zxid, no error
			answer = append(answer, "\xffrubbish"...)
		}
		if _, err := c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(answer))), answer...)); err != nil {
			return
		}
	}
}
