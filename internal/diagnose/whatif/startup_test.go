package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/model/znode"
)

// A blocker is a znode that keeps every broker from becoming the controller.
// smallCluster, in clusters_test.go, returns a cluster whose only partition, t-0, has the given leader and ISR.
// Its replicas are on brokers 3, 1 and 2. Broker 3 is down, and broker 1 is the controller.

// withVendorBrokers registers the brokers with a security protocol that Apache Kafka doesn't know.
func withVendorBrokers(snap *state.Snapshot, ids ...int32) *state.Snapshot {
	const registration = `{"version":3,"host":null,"port":-1,"jmx_port":-1,"endpoints":["PLAINTEXTSASL://b:6667"]}`
	for _, id := range ids {
		stat := model.Stat{Czxid: 1, EphemeralOwner: 1}
		snap.Apply(model.Znode{Path: znode.BrokerIDPath(id), Data: []byte(registration), Stat: stat})
	}
	return snap
}

func TestStartupBlockersNameEachZnodeToBlame(t *testing.T) {
	const badBroker = "/brokers/ids/one"
	const moveToNoReplicas = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[]}]}`
	healthy := func() *state.Snapshot { return smallCluster(ledBy(1), withISR(1, 2)) }

	tests := []struct {
		name string
		snap *state.Snapshot
		want []string
	}{
		{name: "a healthy cluster", snap: healthy()},
		{name: "a broker ID is no integer", snap: withZnode(healthy(), badBroker, ""), want: []string{badBroker}},
		{
			name: "two znodes can't be parsed",
			snap: withZnode(withZnode(healthy(), badBroker, ""), znode.BrokerIDPath(5), "{"),
			want: []string{znode.BrokerIDPath(5), badBroker},
		},
		{
			name: "a reassignment has no target replicas",
			snap: withZnode(healthy(), znode.ReassignPartitionsPath, moveToNoReplicas),
			want: []string{znode.ReassignPartitionsPath},
		},
		{
			name: "a znode that the controller needs is unreadable",
			snap: withUnreadable(withZnode(healthy(), badBroker, ""), znode.DeleteTopicsPath),
		},
		{name: "the controller runs a vendor's release", snap: withVendorBrokers(healthy(), 1, 2)},
		{
			name: "only another broker runs a vendor's release",
			snap: withVendorBrokers(healthy(), 2),
			want: []string{znode.BrokerIDPath(2)},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			blockers, err := StartupBlockers(t.Context(), tt.snap, state.ClusterOf(tt.snap))
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, blocker := range blockers {
				got = append(got, blocker.Path)
			}
			slices.Sort(got)
			if !slices.Equal(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
