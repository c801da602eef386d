package probe

import (
	"slices"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/model"
)

func TestOnlyRegisteredBrokersHaveAnAddress(t *testing.T) {
	s := state.NewCluster(state.DefaultConfig())
	put := func(path, data string) {
		s.Apply(model.Znode{Path: path, Data: []byte(data), Stat: model.Stat{EphemeralOwner: 1}})
	}
	put("/controller", `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":4}`)
	put("/brokers/topics/t", `{"partitions":{"0":[1,2]}}`)
	put("/brokers/topics/t/partitions/0/state", `{"controller_epoch":4,"leader":1,"version":1,"leader_epoch":3,"isr":[1,2]}`)
	s.SetDualWrite(true)
	p := &Prober{Channel: security.Channel{Protocol: security.Plaintext}}
	if list, err := p.Addresses(t.Context(), s); list != nil || err != nil {
		t.Errorf("in KRaft mode: %v, %v", list, err)
	}
	put("/brokers/ids/2", `{"version":4,"host":"h","port":1,"jmx_port":-1,"timestamp":"1","endpoints":["A://h:1"],"listener_security_protocol_map":{"A":"PLAINTEXT"}}`)
	if list, err := p.Addresses(t.Context(), s); !slices.Equal(list, []string{"h:1"}) || err != nil {
		t.Errorf("with one in ZooKeeper mode: %v, %v", list, err)
	}
}
