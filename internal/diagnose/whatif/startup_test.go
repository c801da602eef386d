package whatif

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// withVendorBrokers registers the brokers with a security protocol that Apache Kafka doesn't know.
func withVendorBrokers(snap *state.Snapshot, ids ...int32) *state.Snapshot {
	const registration = `{"version":3,"host":null,"port":-1,"jmx_port":-1,"endpoints":["PLAINTEXTSASL://b:6667"]}`
	for _, id := range ids {
		stat := model.Stat{Czxid: 1, EphemeralOwner: 1}
		snap.Apply(model.Znode{Path: model.BrokerIDPath(id), Data: []byte(registration), Stat: stat})
	}
	return snap
}

func TestStartupBlockersNameEachZnodeToBlame(t *testing.T) {
	const badBroker = "/brokers/ids/one"
	const moveToNoReplicas = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[]}]}`
	healthy := func() *state.Snapshot { return ledBy(1, "1,2") }

	for name, c := range map[string]struct {
		snap *state.Snapshot
		want []string
	}{
		"a healthy cluster":         {snap: healthy()},
		"a broker ID is no integer": {snap: withZnode(healthy(), badBroker, ""), want: []string{badBroker}},
		"two znodes can't be parsed": {
			snap: withZnode(withZnode(healthy(), badBroker, ""), model.BrokerIDPath(5), "{"),
			want: []string{model.BrokerIDPath(5), badBroker},
		},
		"a reassignment has no target replicas": {
			snap: withZnode(healthy(), model.ReassignPartitionsPath, moveToNoReplicas),
			want: []string{model.ReassignPartitionsPath},
		},
		"a znode that the controller needs is unreadable": {
			snap: withUnreadable(withZnode(healthy(), badBroker, ""), model.DeleteTopicsPath),
		},
		"the controller runs a vendor's release": {snap: withVendorBrokers(healthy(), 1, 2)},
		"only another broker runs a vendor's release": {
			snap: withVendorBrokers(healthy(), 2), want: []string{model.BrokerIDPath(2)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			blockers, err := StartupBlockers(t.Context(), c.snap, state.ClusterOf(c.snap))
			if err != nil {
				t.Fatal(err)
			}

			var got []string
			for _, blocker := range blockers {
				got = append(got, blocker.Path)
			}
			slices.Sort(got)
			if !slices.Equal(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
