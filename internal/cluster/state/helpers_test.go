package state

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// checkEqual reports an error unless got and want are deeply equal. It prints them as JSON, which
// shows what pointers refer to.
func checkEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		gotJSON, _ := json.Marshal(got)
		wantJSON, _ := json.Marshal(want)
		t.Errorf("%s: got %s, want %s", what, gotJSON, wantJSON)
	}
}

// reportFiles returns the paths of the tree files that reproduce faults reported by operators.
func reportFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("testdata/reports/*.json")
	if err != nil {
		t.Fatal(err)
	}
	if len(files) < 40 {
		t.Fatalf("got %d files in testdata/reports, want at least 40", len(files))
	}
	return files
}

// mustLoadFile loads the tree file at path.
func mustLoadFile(t testing.TB, path string) *File {
	t.Helper()
	r, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()

	file, err := Load(r)
	if err != nil {
		t.Fatalf("loading %s: %v", path, err)
	}
	return file
}

// mustLoad parses the text of a tree file.
func mustLoad(t testing.TB, text string) *File {
	t.Helper()
	file, err := Load(strings.NewReader(text))
	if err != nil {
		t.Fatalf("Load: %v", err)
	}
	return file
}

// mustWrite returns the text of a tree file.
func mustWrite(t testing.TB, file *File) string {
	t.Helper()
	var text strings.Builder
	if err := Write(&text, file); err != nil {
		t.Fatalf("Write: %v", err)
	}
	return text.String()
}

// encodeRegistration returns the znode data of a broker with one PLAINTEXT listener.
func encodeRegistration(host string, port int32) []byte {
	const version, noJMXPort, timestamp = 5, -1, 0
	endpoint := model.Endpoint{Listener: "PLAINTEXT", Protocol: "PLAINTEXT", Host: host, Port: port}
	return znode.EncodeBroker(&model.Broker{Endpoints: []model.Endpoint{endpoint}}, version, noJMXPort, timestamp)
}

// encodeController returns the data of /controller as Kafka 3.4 and later write it.
func encodeController(broker int32, timestamp int64) []byte {
	const version, noKRaftEpoch = 2, -1
	return znode.EncodeController(version, broker, timestamp, noKRaftEpoch)
}

// A stateZnode describes the state znode of one partition of the topic t, by default t-0.
type stateZnode struct {
	partition       int32
	leader          int32
	isr             []int32
	leaderEpoch     int32
	controllerEpoch int32
	recovery        model.RecoveryState
	version         int32 // the znode's version, which every write raises
}

func (s stateZnode) encode() model.Znode {
	current := model.LeaderAndIsr{Leader: s.leader, LeaderEpoch: s.leaderEpoch, ISR: s.isr, Recovery: s.recovery}
	leadership := model.LeaderIsrAndControllerEpoch{LeaderAndIsr: current, ControllerEpoch: s.controllerEpoch}
	return model.Znode{
		Path: znode.TopicPartitionStatePath(model.TP("t", s.partition)),
		Data: znode.EncodePartitionState(leadership),
		Stat: model.Stat{Version: s.version},
	}
}
