package integration_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// writeBundle writes a bundle and opens it again. It also returns the content of all the bundle's files.
func writeBundle(t *testing.T, opt replay.BundleOptions) (bundle *replay.Source, text string) {
	opt.HistoryDuration = time.Hour
	opt.MaxHistoryBytes = ampleBytes
	var zipped bytes.Buffer
	mustSucceed(must(replay.CollectBundle(t.Context(), opt)).Write(t.Context(), &zipped))

	archive := must(zip.NewReader(bytes.NewReader(zipped.Bytes()), int64(zipped.Len())))
	for _, file := range archive.File {
		text += string(must(io.ReadAll(must(file.Open()))))
	}

	path := filepath.Join(t.TempDir(), "bundle")
	mustSucceed(os.WriteFile(path, zipped.Bytes(), 0o600))
	return must(replay.OpenJournalOrBundle(userfile.Path(path))), text
}

// A bundle never has passwords, and has no names if they are masked. It must still show the cluster.
func TestBundleHasNoSecrets(t *testing.T) {
	// "hunter2" stands for a secret, and "name" for the name of a host, listener or topic.
	data := map[string]string{
		"/controller":                string(znode.EncodeBrokerless(1000, 0)),
		"/brokers/ids/1":             `{"version":1,"host":"name.example","port":9092}`,
		"/brokers/ids/2":             `name.example`,
		"/brokers/ids/3":             `{"version":4,"endpoints":["NAME://h:1"],"listener_security_protocol_map":{"NAME":"SSL"}}`,
		"/brokers/topics/name":       `{"version":1,"partitions":{"0":[1]},"by":"name.example"}`,
		"/admin/reassign_partitions": `{"version":1,"partitions":[{"topic":"name","partition":0,"replicas":[2]}]}`,
		"/config/brokers/1":          `{"version":1,"config":{"listener.name.site.max.connections":"9","ssl.key.password":"hunter2","advertised.listeners":"A://name.example:1"}}`,
		"/config/brokers/2":          `password hunter2`,
		"/config/users/hunter2":      `{"version":1,"config":{"SCRAM-SHA-256":"hunter2"}}`,
		"/delegation_token/tokens/a": `hunter2`,
		"/config":                    `{"user":"bob","pw":"hunter2"}`, // another application's
	}
	cluster := znodes.New()
	for path, content := range data {
		cluster.Apply(&model.Znode{Path: path, Data: []byte(content), Stat: model.Stat{EphemeralOwner: 1}})
	}

	tests := []struct {
		name      string
		masked    []string
		forbidden string // a regular expression
	}{
		{name: "without a mask", forbidden: `hunter2`},
		{name: "with hosts and topics masked", masked: []string{"hosts", "topics"}, forbidden: `hunter2|NAME|\bname\b`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			bundle, text := writeBundle(t, replay.BundleOptions{
				Cluster:  source.File{Saved: state.SnapshotOf(cluster, nil)},
				Metadata: replay.Versions{Masked: tt.masked},
			})

			if found := regexp.MustCompile(".{0,30}(" + tt.forbidden + ")").FindString(text); found != "" {
				t.Errorf("the bundle has %q, want no match for %s", found, tt.forbidden)
			}
			end := lastMoment(bundle)
			if got := end.View.PartitionCount(); got != 1 {
				t.Errorf("got %d partitions, want 1", got)
			}
			if got := end.Controller.Status; got != model.ControllerActive {
				t.Errorf("got a controller that is %s, want %s", got, model.ControllerActive)
			}
		})
	}
}

func TestBundleWithCutHistoryAdvisesOnlyWhatHelps(t *testing.T) {
	const line = "[2025-03-04 14:00:00,000] INFO [Controller id=1 epoch=1] Changed partition t-%d state " +
		"from NonExistentPartition to NewPartition with assigned replicas 1 (state.change.logger)\n"
	var log strings.Builder
	for partition := range 10_000 {
		fmt.Fprintf(&log, line, partition)
	}

	bundle := must(replay.CollectBundle(t.Context(), replay.BundleOptions{
		Cluster:         source.File{Saved: state.NewSnapshot("")},
		Recording:       &replay.RecordingOptions{Logs: []userfile.Source{userfile.Stream("log", strings.NewReader(log.String()))}, Notify: func(string) {}},
		HistoryDuration: time.Hour,
		MaxHistoryBytes: 100_000,
	}))

	notices := fmt.Sprint(bundle.History.Frame.Notices)
	if !strings.Contains(notices, "--history-size") || strings.Contains(notices, "--at") {
		t.Errorf("got the notices %s, want the advice to raise --history-size, and none about --at", notices)
	}
}
