package audit

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

func TestNoSettingIsJustRemoved(t *testing.T) {
	for _, key := range []string{"retention.ms", "retention.bytes", "cleanup.policy", "min.insync.replicas", model.UncleanSetting, "segment.ms"} {
		c := healthy()
		c.set("topics/t", key, "much")
		says(t, auditText(t, c.Snapshot), `{"`+key+`":"'<NEW_VALUE>'"}`)
	}
}

func TestAnOrphanPartitionIsKeptWhileABrokerHasItsLog(t *testing.T) {
	const deletion = "delete /brokers/topics/t/partitions/1"
	c := healthy()
	c.put(model.TopicPartitionStatePath(model.TP("t", 1)), `{"controller_epoch":1,"leader":2,"version":1,"leader_epoch":0,"isr":[2]}`)
	says(t, auditText(t, c.Snapshot), "if no broker has a log for t-1", deletion, "If a broker has", `"1":[2]`)
	c.ask(1)
	says(t, auditText(t, c.Snapshot), "follow these steps", deletion)

	c.ask(3).Logs["t"] = append(c.ask(3).Logs["t"], state.Log{Partition: 1})
	c.ask(3).Strays = map[string][]int32{"t": {1}}
	text := auditText(t, c.Snapshot)
	says(t, text, "add t-1 back", `"1":[2,3]`)
	if strings.Contains(text, deletion) || strings.Contains(text, "stray") {
		t.Error(text)
	}
}

func TestTheControllerEpochIsRaisedWithAMargin(t *testing.T) {
	c := healthy()
	c.Znodes.Remove(model.ControllerEpochPath)
	says(t, auditText(t, c.Snapshot), "create /controller_epoch 50001")
}

func TestAValueToFillInHasNoQuotesAndAForm(t *testing.T) {
	c := healthy()
	c.put(model.TopicPath("t"), `{"version":2,"partitions":{"0":[1,2,3]}}`)
	says(t, auditText(t, c.Snapshot), " /brokers/topics/t <NEW_VALUE>", "full value", `"topic_id":"ID"`)
}

func TestALockedStateIsNamedIfTheBrokersIdentityIsNotKnown(t *testing.T) {
	c := healthy()
	c.withoutBroker3()
	c.lead("t", 3, 1, "3,1,2")
	c.SetACL(model.TopicPartitionStatePath(model.TP("t", 0)), []state.ACL{alice, {Scheme: "world", ID: "anyone", Perms: "r"}})
	_, text := why(t, c.Snapshot, model.PartitionSubject, "t-0")
	says(t, text, "only digest:alice may write", "unless the brokers authenticate", "<NEW_ACL>", "run it as digest:alice or ZooKeeper's super user")
	if strings.Contains(text, "HASH") || strings.Contains(text, ": move the controller") || strings.Contains(text, ":  move the controller") {
		t.Error(text)
	}
}

func TestAnOffsetBeyondTheEndIsAnErrorOnlyWithASecondSign(t *testing.T) {
	for name, row := range map[string]struct {
		change func(*cluster)
		want   model.Severity
	}{
		"alone":             {func(*cluster) {}, model.SeverityWarning},
		"a replica is down": {(*cluster).withoutBroker3, model.SeverityWarning},
		"an empty start":    {func(c *cluster) { c.symptoms().EmptyStarts = []state.Observed{observedT0} }, model.SeverityError},
		"a longer log": {func(c *cluster) {
			c.lead("t", 1, 1, "1,2")
			c.ask(3).Logs["t"][0].End = 500
		}, model.SeverityError},
	} {
		c := healthy()
		c.symptoms().Overruns = []state.Overrun{{Observed: observedT0, Group: "billing", Committed: 500, End: 10}}
		row.change(c)
		f := rules.First(auditOf(t, c.Snapshot).Check(), rules.OffsetBeyondLogEnd)
		if f.Severity != row.want || strings.Contains(f.Text, "lost") != (row.want == model.SeverityError) {
			t.Errorf("%s: %s: %s", name, f.Severity, f.Text)
		}
	}
}

func TestATransactionIsNotConfirmedAsKstatesOwnUser(t *testing.T) {
	a := auditOf(t, damaged(rules.HangingTransaction))
	a.Target.CommandConfig = "monitor.properties"
	list := a.Check()
	a.AddRemedies(list)
	says(t, rules.Advice(list)[0].Text(""), "<ADMIN_PROPERTIES>", "find-hanging", "<ADMIN_PROPERTIES>", "abort")
}

func TestASilentZooKeeperServerIsNotKnown(t *testing.T) {
	c := healthy()
	c.Ensemble = &model.Ensemble{Servers: []model.EnsembleServer{{Address: "zk1:2181"}, {Address: "zk2:2181", State: model.ServerUnreachable}}}
	says(t, auditText(t, c.Snapshot), "Unknown: whether ZooKeeper server zk1:2181 is working", "zk2:2181 is working: it cannot be reached")
}
