package observe

import (
	"fmt"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// Brokers in KRaft mode are not registered. While the KRaft controller writes to ZooKeeper, the
// partitions' states show that they are up, and afterwards nothing does.
func TestAMigrationIsNoOutage(t *testing.T) {
	t.Parallel()
	s := newStage(t)
	offset := 7
	migration := func() string {
		return fmt.Sprintf(`{"version":0,"kraft_metadata_offset":%d,"kraft_controller_id":3000,"kraft_metadata_epoch":1,"kraft_controller_epoch":1}`, offset)
	}
	s.write(server.Create("/migration", []byte(migration()), 0))
	s.write(server.Create("/controller", []byte(`{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":1}`), 0))
	for _, path := range []string{"/brokers/ids/1", "/brokers/ids/2"} {
		s.write(server.Delete(path, -1))
	}
	are := func(f *model.Frame, broker model.BrokerState, partition model.PartitionState) bool {
		if f.View.PartitionCounts[model.OfflinePartition] > 0 && f.View.KRaft {
			t.Fatal("partitions count as offline")
		}
		return len(f.Brokers) == 2 && f.Brokers[0].State == broker && f.Brokers[1].State == broker && f.View.PartitionCounts[partition] == 2
	}
	s.await("nothing is known yet", func(f *model.Frame) bool { return are(f, model.BrokerUnknown, model.NoPartitionState) })
	s.await("the brokers are up", func(f *model.Frame) bool {
		offset++
		s.set("/migration", migration())
		return are(f, model.BrokerLive, model.OnlinePartition)
	})
	s.await("the operator is told that the tree is old", told("What ZooKeeper shows may be old"))
	if !are(&s.frame, model.BrokerUnknown, model.NoPartitionState) {
		t.Errorf("brokers %+v", s.frame.Brokers)
	}
}
