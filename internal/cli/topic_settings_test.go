package cli

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/clitest"
	"kstate/model"
)

// treeWithSettings writes a tree with one topic, orders, as the brokers of 3.9 or of 1.1 leave it.
// Broker 2 has a replica; it is down if down is set. /config/topics/name has the settings.
func treeWithSettings(t *testing.T, old, down bool, name string, config map[string]string) string {
	t.Helper()
	type znode struct {
		Path      string `json:"path"`
		Data      string `json:"data"`
		Ephemeral bool   `json:"ephemeral"`
	}
	broker := func(id string) znode {
		return znode{"/brokers/ids/" + id, `{"version":4,"jmx_port":-1,"listener_security_protocol_map":{"PLAINTEXT":"PLAINTEXT"},"endpoints":["PLAINTEXT://b` + id + `:9092"]}`, true}
	}
	controller, isr := `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`, "1"
	if old {
		controller = `{"version":1,"brokerid":1,"timestamp":"1"}`
	}
	znodes := []znode{broker("1"), {"/controller", controller, true}, {"/controller_epoch", "1", false}, {"/admin/delete_topics", "", false},
		{"/brokers/topics/orders", `{"version":1,"partitions":{"0":[1,2]}}`, false}, {model.TopicConfigPath(name), string(model.EncodeConfig(config)), false}}
	if !down {
		znodes, isr = append(znodes, broker("2")), "1,2"
	}
	znodes = append(znodes, znode{"/brokers/topics/orders/partitions/0/state", `{"controller_epoch":1,"leader":1,"version":1,"leader_epoch":0,"isr":[` + isr + `]}`, false})
	data, err := json.Marshal(map[string]any{"format": 1, "znodes": znodes})
	file := filepath.Join(t.TempDir(), "tree.json")
	if err == nil {
		err = os.WriteFile(file, data, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

func TestTopicsCreateValidatesConfigs(t *testing.T) {
	const tiered = " --override remote.log.storage.system.enable="
	for _, x := range []struct {
		old   bool
		flags string
		code  int
		says  string
	}{
		{false, "remote.storage.enable=true", exitError, "no --properties or --override shows that"},
		{false, "remote.storage.enable=true" + tiered + "false", exitError, "which the brokers do not have"},
		{false, "remote.storage.enable=true" + tiered + "true", exitOK, "nothing was written"},
		{false, "remote.storage.enable=true --override log.cleanup.policy=compact" + tiered + "true", exitError, "cleanup.policy=compact"},
		{false, "remote.log.copy.disable=true --override inter.broker.protocol.version=3.9", exitError, "No broker would be able to restart"},
		{false, "min.compaction.lag.ms=5000 --config max.compaction.lag.ms=1000", exitError, "goes beyond"},
		{false, "compression.lz4.level=3", exitOK, "WARNING: brokers older than Kafka 3.8 do not know compression.lz4.level"},
		{true, "compression.lz4.level=3", exitError, "do not know compression.lz4.level"},
		{true, "compression.type=zstd", exitError, "older brokers would fail to restart"},
		{true, "compression.type=zstd --override inter.broker.protocol.version=2.1", exitOK, "nothing was written"},
		{true, "compression.type=zstd --override inter.broker.protocol.version=1.1", exitError, "2.1 or newer, not 1.1"},
	} {
		args := strings.Fields("topics create --topic x --partitions 1 --replication-factor 1 --dry-run --config " + x.flags)
		o := clitest.Kstate(t, append(args, "--tree", treeWithSettings(t, x.old, false, "orders", nil))...)
		if o.Code != x.code || !strings.Contains(o.Out+o.Err, x.says) {
			t.Errorf("%s: exit code %d, want %d and %q\n%s%s", x.flags, o.Code, x.code, x.says, o.Out, o.Err)
		}
	}
}

func TestAuditFindsSettingsThatStopBrokers(t *testing.T) {
	const stops, may = "topic-setting-stops-brokers", "topic-setting-may-stop-brokers"
	const tiered = "--override inter.broker.protocol.version=3.9 --override remote.log.storage.system.enable="
	for _, x := range []struct {
		old, down             bool
		topic, setting, flags string
		kind                  string // empty: neither
		severity              model.Severity
		remedy                string
	}{
		{false, true, "orders", "remote.storage.enable=true", tiered + "false", stops, model.SeverityError, "correct remote.storage.enable in /config/topics/orders"},
		{false, true, "orders", "remote.storage.enable=true", "", may, model.SeverityWarning, "correct remote.storage.enable in /config/topics/orders"},
		{false, false, "orders", "remote.storage.enable=true", "", may, model.SeverityInfo, "correct remote.storage.enable"},
		{false, true, "orders", "remote.storage.enable=true", tiered + "true", "", "", ""},
		{true, false, "orders", "remote.storage.enable=true", "", "", "", ""},
		{true, true, "orders", "compression.type=zstd", "", may, model.SeverityWarning, "correct compression.type"},
		{false, false, "orders", "compression.type=zstd", "", "", "", ""},
		{true, false, "orders", "message.format.version=3.0", "", stops, model.SeverityError, "correct message.format.version"},
		{false, false, "gone", "retention.ms=soon", tiered + "true", stops, model.SeverityError, "delete /config/topics/gone"},
		{true, false, "gone", "retention.ms=soon", "", "", "", ""},
	} {
		key, value, _ := strings.Cut(x.setting, "=")
		args := append(strings.Fields("audit "+x.flags), "--tree", treeWithSettings(t, x.old, x.down, x.topic, map[string]string{key: value}))
		var report struct{ Problems []model.Finding }
		if o := clitest.Kstate(t, append(args, "--json")...); json.Unmarshal([]byte(o.Out), &report) != nil {
			t.Fatalf("%+v: %+v", x, o)
		}
		var found model.Finding
		if i := slices.IndexFunc(report.Problems, func(f model.Finding) bool { return f.Kind == stops || f.Kind == may }); i >= 0 {
			found = report.Problems[i]
		}
		if text := clitest.Kstate(t, args...).Out; found.Kind != x.kind || found.Severity != x.severity || !strings.Contains(text, x.remedy) {
			t.Errorf("%+v: found %+v\n%s", x, found, text)
		}
	}
}
