package app

import (
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/debug/journal"
	"kstate/model/znode"
)

// A copy is a second simulated cluster, made from a moment in the history of the original. Its clients
// must not be sent to the original's brokers.
func TestCopyAdvertisesNoAddressOfOriginal(t *testing.T) {
	original := incident{
		name:    "old brokers",
		header:  "protocol 2.4",
		action:  "create topic new assignment 1",
		outcome: "leader new-0 1",
	}.play(t, journal.Options{})
	defer original.lab.Close()

	copied, err := mustPrepareCopy(t, &original.finalFrame).start(t.Context(), TimeOptions{})
	must(t, err)
	defer copied.Close()

	// Each broker of the copy is registered with its own port.
	wantPorts := map[int32]int32{labControllerID: copied.conns.Self().Endpoints[0].Port}
	cluster := copied.Cluster()
	brokers := cluster.Cluster()
	zooKeeper := cluster.Store()
	for _, id := range brokers.IDs() {
		address, _ := brokers.Broker(id).Address()
		wantPorts[id] = address.Port
		data, _, _ := zooKeeper.Get(znode.BrokerIDPath(id))
		checkContains(t, fmt.Sprint("registration of broker ", id), string(data), fmt.Sprint(":", address.Port))
	}

	// The brokers and the controller give clients those ports.
	for id, port := range wantPorts {
		gotPorts := map[int32]int32{}
		for _, broker := range fetchMetadata(t, port).Brokers {
			gotPorts[broker.NodeID] = broker.Port
		}
		if !maps.Equal(gotPorts, wantPorts) {
			t.Errorf("ports in the metadata of broker %d: got %v, want %v", id, gotPorts, wantPorts)
		}
	}
}

// fetchMetadata sends a Metadata request to a loopback port.
func fetchMetadata(t *testing.T, port int32) *kmsg.MetadataResponse {
	conn, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port))
	must(t, err)
	defer conn.Close()
	_, err = conn.Write(kmsg.NewRequestFormatter().AppendRequest(nil, &kmsg.MetadataRequest{Version: 1}, 1))
	must(t, err)

	var header struct{ Size, Correlation int32 }
	must(t, binary.Read(conn, binary.BigEndian, &header))
	body := make([]byte, header.Size-4) // Size includes the correlation ID
	_, err = io.ReadFull(conn, body)
	must(t, err)

	resp := &kmsg.MetadataResponse{Version: 1}
	must(t, resp.ReadFrom(body))
	return resp
}
