package admin

import (
	"context"
	"fmt"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
	"kstate/zkwatch"
)

// Kafka's controller can elect a leader and still answer REQUEST_TIMED_OUT, if its own
// metadata cache is late. If ZooKeeper shows the leader, the election counts as done.
func TestAnElectionThatTheControllerDidNotSeeInTime(t *testing.T) {
	znodes := []server.Znode{{Path: "/brokers/topics/t", Data: []byte(`{"version":3,"partitions":{"0":[1,2],"1":[2,1],"2":[3,1]},"adding_replicas":{},"removing_replicas":{}}`)}}
	for p, leader := range []int32{1, 1, -1} {
		znodes = append(znodes, server.Znode{Path: model.TopicPartitionStatePath(model.TP("t", int32(p))),
			Data: fmt.Appendf(nil, `{"controller_epoch":1,"leader":%d,"version":1,"leader_epoch":3,"isr":[1,2]}`, leader)})
	}
	store := server.NewStore(server.Options{})
	if err := store.Load(znodes); err != nil {
		t.Fatal(err)
	}
	server := server.NewServer(store, server.ServerOptions{})
	defer server.Close()
	addr, err := server.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	conn, err := zkwatch.Dial(context.Background(), zkwatch.Options{Servers: addr.String()})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	for kind, want := range map[model.ElectionType]string{
		model.PreferredElection: "partly: 1 of 3 elected; t-1 REQUEST_TIMED_OUT, t-2 REQUEST_TIMED_OUT; 1 [1 2] , 1 [1 2] REQUEST_TIMED_OUT, -1 [1 2] REQUEST_TIMED_OUT",
		model.UncleanElection:   "partly: 2 of 3 elected; t-2 REQUEST_TIMED_OUT; 1 [1 2] , 1 [1 2] , -1 [1 2] REQUEST_TIMED_OUT",
	} {
		var results []model.ElectionResult
		for p := range int32(3) {
			results = append(results, model.ElectionResult{TopicPartition: model.TP("t", p), Error: model.ErrRequestTimedOut})
		}
		end := (&Administrator{Conn: conn}).elected(kind, results)
		got, separator := end.State+": "+end.Text, "; "
		for _, o := range end.Leads {
			got += fmt.Sprintf("%s%d %v %s", separator, o.Leader, o.ISR, o.Error)
			separator = ", "
		}
		if got != want || end.Leads[0].Why != "the state znode says so; the controller did not answer in time" {
			t.Errorf("%s: %s\nwant %s", kind, got, want)
		}
	}
	none := (&Administrator{Conn: conn}).elected(model.PreferredElection, []model.ElectionResult{{TopicPartition: model.TP("t", 2), Error: model.ErrPreferredLeaderNotAvailable}})
	if none.State != "refused" {
		t.Errorf("nothing was elected, and that is called %s", none.State)
	}
}
