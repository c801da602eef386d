package migrate

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheWayBackOutbidsEveryKRaftEpoch(t *testing.T) {
	for _, znode := range []string{
		`/controller {"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":99}`,
		`/migration {"version":0,"kraft_controller_id":3000,"kraft_controller_epoch":99,"kraft_metadata_offset":178,"kraft_metadata_epoch":2}`,
	} {
		if m := Back(watched(t, znode)); m.HighestEpoch != 99 {
			t.Errorf("%s: the highest epoch is %d", znode, m.HighestEpoch)
		}
	}
}

func TestWhatSpeaksAgainstTheWayBack(t *testing.T) {
	for name, c := range map[string]struct {
		dualWrite        bool
		nodes            map[int32]*Node
		against, warning string
	}{
		"ZooKeeper is still written":    {dualWrite: true, against: "stop all KRaft controllers first"},
		"a broker is in KRaft mode too": {dualWrite: true, nodes: map[int32]*Node{9: {ID: 9, Mode: KRaftMode}}, against: "says what to do first"},
		"no controller was asked":       {warning: "can't see whether a KRaft controller is running"},
	} {
		seen := watched(t, kraft, wrote)
		seen.Cluster.SetDualWrite(c.dualWrite)
		seen.Nodes = c.nodes
		if m := Back(seen); !strings.Contains(m.Obstacle, c.against) || !strings.Contains(fmt.Sprint(m.Warnings), c.warning) {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

func TestTheWayBackWarnsOfBrokersThatAreNotRegistered(t *testing.T) {
	for warning, nodes := range map[string]map[int32]*Node{
		"if you have finalized the migration": nil,
		"start it in ZooKeeper mode only":     {},
	} {
		seen := watched(t, kraft, wrote, "-/brokers/ids")
		seen.Nodes = nodes
		if m := Back(seen); !strings.Contains(fmt.Sprint(m.Warnings), warning) {
			t.Errorf("want %q: %+v", warning, m)
		}
	}
}

// By the time of dual write the topics are deleted, even if kstate has not seen them go.
func TestASkippedCopyBlocksTheWayBackOnceDualWriteBegins(t *testing.T) {
	for _, dualWrite := range []bool{false, true} {
		seen := watched(t, kraft, wrote)
		seen.Cluster.SetDualWrite(dualWrite)
		seen.Quorum = (&loneController{Answers: true, Ready: true, Epoch: 2, Offset: 100, Copied: new(false)}).quorum()
		back := StatusOf(seen).Back
		if blocked := strings.Contains(back.Reason, "restore them first"); blocked != dualWrite {
			t.Errorf("dual write: %t: %s", dualWrite, back.Reason)
		}
	}
}
