package server

import (
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
)

// sendFourLetterWord sends one of ZooKeeper's monitoring commands and returns the whole response.
func sendFourLetterWord(t testing.TB, addr, word string) string {
	t.Helper()
	client := dialRaw(t, addr)
	client.write([]byte(word))

	client.conn.SetReadDeadline(time.Now().Add(waitTimeout))
	response, err := io.ReadAll(client.conn)
	if err != nil {
		t.Fatal(err)
	}
	return string(response)
}

func TestFourLetterWords(t *testing.T) {
	// The server has one session, with one ephemeral znode and one watch.
	server, addr := startServer(t)
	client := newClient(t, addr)
	client.mustCall(OpCreate, createBody("/e", nil, Ephemeral))
	client.wantError(NoNode, OpExists, readBody("/x", withWatch))
	waitFor(t, "the server to count its replies as sent", func() bool { return server.outstanding() <= 0 })

	checkEqual(t, "response to ruok", sendFourLetterWord(t, addr, "ruok"), "imok")

	wantParts := map[string][]string{
		"isro": {"rw"},
		"srvr": {
			"Zookeeper version: 3.8.4-kstate, built on 01/01/2026 00:00 GMT\nLatency min/avg/max: ",
			"\nReceived: 2\nSent: 3\nConnections: ",
			"\nOutstanding: 0\nZxid: 0x2\nMode: standalone\nNode count: 5\n",
		},
		"stat": {"GMT\nClients:\n /127.0.0.1:", "\n\nLatency"},
		"mntr": {
			"zk_znode_count\t5\n",
			"zk_ephemerals_count\t1\n",
			"zk_watch_count\t1\n",
			"zk_server_state\tstandalone\n",
			"zk_global_sessions\t1\n",
		},
		"cons": {fmt.Sprintf(",sid=0x%x,", client.session)},
		"wchs": {"1 connections watching 1 paths\nTotal watches:1"},
		"dump": {fmt.Sprintf("0x%x:\n\t/e\n", client.session)},
	}
	for word, parts := range wantParts {
		response := sendFourLetterWord(t, addr, word)
		for _, want := range parts {
			checkContains(t, "response to "+word, response, want)
		}
	}
}

func TestGoZookeeperParsesFourLetterWords(t *testing.T) {
	_, addr := startServer(t)
	client := newClient(t, addr)
	client.mustPing()
	servers := []string{addr}

	stats, ok := zk.FLWSrvr(servers, waitTimeout)
	if !ok {
		t.Fatalf("srvr: %v", stats[0].Error)
	}
	checkEqual(t, "srvr: mode", stats[0].Mode, zk.ModeStandalone)
	checkEqual(t, "srvr: node count", stats[0].NodeCount, 4)

	checkEqual(t, "ruok", zk.FLWRuok(servers, waitTimeout), []bool{true})

	connections, ok := zk.FLWCons(servers, waitTimeout)
	if !ok || len(connections[0].Clients) != 1 {
		t.Fatalf("cons: got %+v, want one client", connections[0])
	}
	checkEqual(t, "cons: session", connections[0].Clients[0].SessionID, client.session)
}
