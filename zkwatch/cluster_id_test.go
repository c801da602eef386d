package zkwatch

import (
	"context"
	"errors"
	"net"
	"reflect"
	"sync/atomic"
	"testing"
	"time"

	"kstate/model/znode"
)

// If Options.ClusterID is set, a Conn must not work with a ZooKeeper that holds another Kafka cluster.

func clusterIDData(id string) string { return string(znode.EncodeClusterID(id)) }

func TestDialRejectsWrongCluster(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	srv.seed("/a/cluster/id="+clusterIDData("A"), "/empty", "/damaged/cluster/id={")
	srv.connect(Options{Servers: "zk:2181/a", ClusterID: "A"}) // the right ID is accepted

	tests := []struct {
		name    string
		servers string
		want    *WrongClusterError // nil for an error of another type
	}{
		{"another ID", "zk:2181/a", &WrongClusterError{Server: "zk:2181/a", Want: "B", Found: "A"}},
		{"no ID", "zk:2181/empty", &WrongClusterError{Server: "zk:2181/empty", Want: "B"}},
		{"malformed ID", "zk:2181/damaged", nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			opt := Options{Servers: tt.servers, Dialer: srv.dialContext, ClusterID: "B", SessionTimeout: waitLimit}

			_, err := Dial(t.Context(), opt)

			if err == nil {
				t.Fatal("Dial succeeded, want an error")
			}
			got, _ := errors.AsType[*WrongClusterError](err)
			if !reflect.DeepEqual(got, tt.want) {
				t.Errorf("Dial failed with %q: got WrongClusterError %#v, want %#v", err, got, tt.want)
			}
		})
	}
}

func TestNewSessionRejectsWrongCluster(t *testing.T) {
	t.Parallel()
	srv := newTestServer(t)
	srv.seed("/cluster/id=" + clusterIDData("A"))
	states := newRecorder[State]()
	conn := srv.connect(Options{ClusterID: "A", OnState: states.add})
	waitForPhase(t, states, Connected)

	// The next session finds another cluster.
	srv.set("/cluster/id", clusterIDData("B"))
	must(t, conn.EndSession())
	for {
		state := states.next(t, "a WrongClusterError")
		if state.Phase == Connected {
			t.Fatal("connected to cluster B, want a WrongClusterError")
		}
		if _, ok := errors.AsType[*WrongClusterError](state.Err); ok {
			break
		}
	}

	// The Conn keeps trying, and connects once the right cluster is back.
	srv.set("/cluster/id", clusterIDData("A"))
	waitForPhase(t, states, Connected)
}

// A server whose zxids are behind the client's refuses to resume the session, which is given up only
// after twice its timeout. If that server holds another cluster, the user must not have to wait so
// long to find out.
func TestWrongClusterIsReportedBeforeSessionExpires(t *testing.T) {
	t.Parallel()
	original := newTestServer(t)
	original.seed("/cluster/id="+clusterIDData("A"), "/more/transactions/than/the/other")
	replacement := newTestServer(t)
	replacement.seed("/cluster/id=" + clusterIDData("B"))

	// The first dial reaches the original server, and later ones reach its replacement.
	var firstSocket atomic.Pointer[net.Conn]
	dial := func(ctx context.Context, network, address string) (net.Conn, error) {
		if firstSocket.Load() != nil {
			return replacement.dialContext(ctx, network, address)
		}
		socket, err := original.dialContext(ctx, network, address)
		firstSocket.Store(&socket)
		return socket, err
	}
	states := newRecorder[State]()
	conn := original.connect(Options{
		Dialer:         dial,
		ClusterID:      "A",
		Gate:           Controller(),
		SessionTimeout: waitLimit,
		OnState:        states.add,
		maxRetryPause:  20 * time.Millisecond,
	})
	// go-zookeeper learns the server's zxid only from its own requests, so send one.
	wantCodes(t, conn.Do(newCall(createOp(znode.ControllerEpochPath, "1"))), "OK")

	(*firstSocket.Load()).Close()

	for {
		state := states.next(t, "a WrongClusterError")
		if state.Phase == Expired {
			t.Fatalf("the session expired with %v, want a WrongClusterError first", state.Err)
		}
		if wrong, ok := errors.AsType[*WrongClusterError](state.Err); ok && wrong.Found == "B" {
			return
		}
	}
}
