package audit

import (
	"os/exec"
	"strings"
	"testing"

	"kstate/internal/diagnose/rules"
	"kstate/internal/testkit/system"
	"kstate/model"
)

// correction is the step that writes the settings of t, in the first advice.
func correction(t *testing.T, c *cluster) (model.Action, model.Remedy) {
	t.Helper()
	a := auditOf(t, c.Snapshot)
	list := a.Check()
	a.AddRemedies(list)
	for _, r := range rules.Advice(list) {
		for _, step := range r.Order {
			if strings.Contains(step.Command, " set /config/topics/t ") {
				return step, r
			}
		}
	}
	t.Fatalf("no advice corrects the settings:\n%s", auditText(t, c.Snapshot))
	return model.Action{}, model.Remedy{}
}

// valueThroughShell is the new value of the znode, as a shell passes it to the tool.
func valueThroughShell(t *testing.T, line string) (string, error) {
	t.Helper()
	system.NeedBash(t)
	shell := exec.Command("bash", "-c", "zookeeper-shell.sh() { printf %s \"$4\"; }\n"+line)
	shell.Dir = t.TempDir()
	out, err := shell.Output()
	return string(out), err
}

func TestTheOperatorFillsInAnInvalidSetting(t *testing.T) {
	for key, values := range map[string]struct{ invalid, meant string }{
		"max.message.bytes":      {"5MB", "5242880"},
		"message.timestamp.type": {"logAppendTime", "LogAppendTime"},
		"cleanup.policy":         {"compacted", "compact"},
		"min.compaction.lag.ms":  {"1h", "3600000"},
	} {
		c := healthy()
		c.put(model.TopicConfigPath("t"), string(model.EncodeConfig(map[string]string{key: values.invalid, "owner": "it's <NEW_VALUE>s"})))
		step, remedy := correction(t, c)
		if value, err := valueThroughShell(t, step.Command); err == nil || step.Kind == model.ActionRun || remedy.Act != nil {
			t.Errorf("%s can be run as it is, and writes %s", step.Command, value)
		}
		value, err := valueThroughShell(t, strings.Replace(step.Command, "'<NEW_VALUE>'", "''"+values.meant+"''", 1))
		written, _ := model.DecodeConfig("", []byte(value))
		if err != nil || len(written) != 2 || written[key] != values.meant || written["owner"] != "it's <NEW_VALUE>s" {
			t.Errorf("%s writes %s (%v)", step.Command, value, err)
		}
	}
}

// The invalid setting is all that keeps the controller from electing a replica that is not in sync.
func TestCorrectingASettingPreventsAnUncleanElection(t *testing.T) {
	for _, settings := range []map[string]string{
		{"retention.ms": "soon", model.UncleanSetting: "true"},
		{model.UncleanSetting: "yes"},
	} {
		c := healthy()
		placedOn("9,1", -1, "9")(c)
		c.put(model.TopicConfigPath("t"), string(model.EncodeConfig(settings)))
		if step, _ := correction(t, c); !strings.Contains(step.Command, `"`+model.UncleanSetting+`":"false"`) {
			t.Errorf("%v: %s", settings, step.Command)
		}
	}
}
