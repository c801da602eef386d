package audit

import (
	"errors"
	"strings"
	"testing"

	"kstate/internal/cluster/source"
	"kstate/model"
)

func TestIfDownInDualWrite(t *testing.T) {
	for name, c := range map[string]struct {
		isr, minISR string
		dualWrite   bool
		safe        bool
		want        string // in the reason, or in the error if unknown
		unknown     bool
	}{
		"all in sync":             {"1,2,3", "2", true, true, "will keep a leader", false},
		"min ISR is assumed":      {"1,2,3", "", true, true, "assuming", false},
		"one is still behind":     {"1,2", "2", true, false, "reject acks=all writes: k-0", false},
		"it is alone":             {"1", "1", true, false, "go offline: k-0", false},
		"min ISR decides":         {"1,2", "", true, false, "Pass --properties", true},
		"ZooKeeper may be behind": {"1,2,3", "2", false, false, "KRaft", true},
	} {
		t.Run(name, func(t *testing.T) {
			k := healthy()
			k.put(model.ControllerPath, `{"version":2,"brokerid":3000,"timestamp":"1","kraftControllerEpoch":2}`)
			k.assign("k", 9, `"0":[1,2,3]`)
			k.lead("k", 1, 1, c.isr)
			if c.minISR != "" {
				k.set("topics/k", "min.insync.replicas", c.minISR)
			}
			k.Snapshot.Config.DualWrite = c.dualWrite
			o, err := ifDown(t, k, 1)
			if c.unknown {
				if _, is := errors.AsType[*source.UnknownError](err); !is || !strings.Contains(err.Error(), c.want) {
					t.Errorf("%+v, %v", o, err)
				}
			} else if err != nil || o.Safe != c.safe || !strings.Contains(o.Reason, c.want) {
				t.Errorf("%+v, %v", o, err)
			}
		})
	}
}
