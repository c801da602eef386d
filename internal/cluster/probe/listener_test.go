package probe

// These tests check how kstate finds out where to reach a cluster's brokers.

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/model"
	"kstate/model/znode"
)

var plaintextChannel = security.Channel{Protocol: security.Plaintext}

// The brokers of newTestRound have the listeners SECURE (SSL), INTERNAL and CLIENT (both PLAINTEXT).
func TestChooseListener(t *testing.T) {
	const clientAddressOfBroker1 = "b:301"
	tests := []struct {
		name   string
		prober Prober
		want   string
	}{
		{name: "first with PLAINTEXT", prober: Prober{Channel: plaintextChannel}, want: "INTERNAL"},
		{name: "first with SSL", prober: Prober{Channel: security.Channel{Protocol: "SSL"}}, want: "SECURE"},
		{name: "named in lower case", prober: Prober{Channel: plaintextChannel, Listener: "client"}, want: "CLIENT"},
		{
			name:   "by bootstrap address",
			prober: Prober{Channel: plaintextChannel, Bootstrap: []string{clientAddressOfBroker1}},
			want:   "CLIENT",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newTestRound(&tt.prober, clusterSize{brokers: 2})

			got, _, err := r.chooseListener(t.Context())

			if err != nil {
				t.Fatal(err)
			}
			checkEqual(t, "listener", got, tt.want)
		})
	}
}

func TestChooseListenerExplainsFailure(t *testing.T) {
	sasl := security.Channel{Protocol: "SASL_SSL"}
	tests := []struct {
		name       string
		prober     Prober
		wantPrefix string
	}{
		{
			name:       "named listener has another protocol",
			prober:     Prober{Channel: plaintextChannel, Listener: "SECURE"},
			wantPrefix: "listener SECURE uses SSL, and kstate PLAINTEXT",
		},
		{
			name:       "named listener does not exist",
			prober:     Prober{Channel: plaintextChannel, Listener: "OTHER"},
			wantPrefix: "the brokers have no listener OTHER; they have SECURE (SSL), INTERNAL (PLAINTEXT), CLIENT (PLAINTEXT)",
		},
		{
			name:       "no listener has the protocol",
			prober:     Prober{Channel: sasl},
			wantPrefix: "the brokers have no listener with SASL_SSL",
		},
		{
			name:       "security settings are unusable",
			prober:     Prober{Channel: sasl, NoChannel: errors.New("no JAAS file")},
			wantPrefix: "no JAAS file",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := newTestRound(&tt.prober, clusterSize{brokers: 2})

			_, _, err := r.chooseListener(t.Context())

			if err == nil || !strings.HasPrefix(err.Error(), tt.wantPrefix) {
				t.Errorf("got error %v, want one that starts with %q", err, tt.wantPrefix)
			}
		})
	}
}

// A broker that is missing here may have joined another cluster by mistake. But if that cluster
// also has the ID of a broker that is live here, the two clusters just use the same IDs.
func TestMissingBrokerIsFoundInOtherCluster(t *testing.T) {
	// Broker 1 is live, and broker 2 is missing.
	cluster := state.NewCluster(state.Config{})
	cluster.Apply(model.Znode{Path: znode.BrokerIDPath(1), Data: []byte(`{"version":1,"jmx_port":-1,"host":"a","port":1}`)})
	cluster.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[1,2]}}`)})
	r := &round{cluster: cluster, view: cluster.View()}
	other := &kmsg.MetadataResponse{ClusterID: new("other")}

	other.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 2}, {NodeID: 7}}
	if got := r.foreignBrokersIn(other); len(got) != 1 || got[0].Broker != 2 {
		t.Errorf("in a cluster with brokers 2 and 7: got %v, want broker 2", got)
	}

	other.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 2}, {NodeID: 1}}
	if got := r.foreignBrokersIn(other); got != nil {
		t.Errorf("in a cluster with brokers 2 and 1: got %v, want none", got)
	}
}
