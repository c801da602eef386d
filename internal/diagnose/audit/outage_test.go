package audit

import (
	"strings"
	"testing"

	"kstate/model"
)

func ifDown(t *testing.T, c *cluster, id int32) (*Outage, error) {
	t.Helper()
	a := auditOf(t, c.Snapshot)
	return (&Result{a, a.Check()}).IfDown(t.Context(), id)
}

func TestAnOutageOfKafkasOwnTopicsNamesTheClients(t *testing.T) {
	for topic, want := range map[string]string{model.GroupMetadataTopic: "all consumer groups", model.TransactionStateTopic: "all transactional producers"} {
		c := healthy()
		c.assign(topic, 3, `"0":[3]`)
		c.lead(topic, 3, 1, "3")
		if o, err := ifDown(t, c, 3); err != nil || o.Safe || !strings.Contains(o.Reason, want) {
			t.Errorf("%s: %+v, %v", topic, o, err)
		}
	}
}

// Whenever a broker stops, the controller tries to elect leaders for all offline partitions.
func TestNoBrokerMayStopIfAnUnknownSettingCouldLoseRecords(t *testing.T) {
	c := healthy()
	c.assign("v", 3, `"0":[4,2]`)
	c.lead("v", model.NoLeader, 1, "4")
	if o, err := ifDown(t, c, 3); err == nil || !strings.Contains(err.Error(), model.UncleanSetting) {
		t.Errorf("without the setting: %+v, %v", o, err)
	}
	for value, safe := range map[string]bool{"false": true, "true": false} {
		c.set("topics/v", model.UncleanSetting, value)
		if o, err := ifDown(t, c, 3); err != nil || o.Safe != safe {
			t.Errorf("with %s: %+v, %v", value, o, err)
		}
	}
}
