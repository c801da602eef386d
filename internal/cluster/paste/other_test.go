package paste

import (
	"strings"
	"testing"
)

const logDirs = `{"brokers":[{"broker":4,"logDirs":[{"partitions":[],"error":"KafkaStorageException","logDir":"/b"}]}],"version":1}`

func TestOtherOutputIsRefusedWithACommand(t *testing.T) {
	for text, want := range map[string]string{
		logDirs: "--ask-brokers",
		`{"version":1,"brokers":[{"broker":4,"logDirs":[]}]}`:    "kafka-log-dirs",
		`{"brokers":[{"id":1,"name":"a","state":"DEAD"}]}`:       "kstate export",
		`{"brokers":[{"nodeId":1}],"topics":[]}`:                 "kstate export",
		`{"topics":[{"topic":"a"}],"version":1}`:                 "kstate export",
		"[zk: zk(CONNECTED) 0] ls /brokers/ids\n[1, 2]":          "zkCli",
		"GROUP TOPIC PARTITION CURRENT-OFFSET\ng a 0 1":          "kafka-consumer-groups",
		"[2026-01-01 10:00:00,000] INFO a (state.change.logger)": "kstate replay",
	} {
		if _, err := Read(strings.NewReader(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestOtherOutputBesideAPasteIsADoubt(t *testing.T) {
	r, err := Read(strings.NewReader("Topic: a Partition: 0 Leader: 4 Replicas: 4 Isr: 4\n" + logDirs))
	if err != nil || len(r.Doubts) != 1 || !strings.Contains(r.Doubts[0], "kafka-log-dirs") {
		t.Errorf("%+v, %v", r, err)
	}
}

func TestATreeFileWithTextAroundIt(t *testing.T) {
	const tree = "{\n \"format\": 1,\n \"znodes\": [{\"path\": \"/a\", \"data\": \"```\"}]\n}\n"
	for _, text := range []string{"Here it is:\n```json\n" + tree + "```\nThanks", "# production\n\n" + tree} {
		if r, err := Read(strings.NewReader(text)); err != nil || string(r.Snapshot.Znodes.Znode("/a").Data) != "```" {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestJiraFencesAreSkipped(t *testing.T) {
	const (
		tree     = `{"format": 1, "znodes": [{"path": "/a", "data": "\"{code}\\"}]}`
		kcatJSON = `{"brokers":[{"id":1,"name":"k1:9092"}],"topics":[{"topic":"a","partitions":[{"partition":0,"leader":1,"replicas":[{"id":1}],"isrs":[{"id":1}]}]}]}`
	)

	for _, fence := range []struct{ before, after string }{
		{"{code}\n", "\n{code}\n"},
		{"{noformat}\n", "\n{noformat}\nThanks"},
		{"{code:json|title=prod}\n", "\n{code}"},
		{"{noformat}", "{noformat}"},
		{"Here it is:\n{code:java}", "{code}\n"},
	} {
		for _, output := range []string{described, listed, kcatJSON} {
			text := fence.before + strings.TrimSpace(output) + fence.after
			if got, want := exported(t, text), exported(t, output); got != want {
				t.Errorf("%q: got %s, want %s", text, got, want)
			}
		}

		text := fence.before + tree + fence.after
		if got, want := string(read(t, text).Snapshot.Znodes.Znode("/a").Data), `"{code}\`; got != want {
			t.Errorf("%q: got the data %s, want %s", text, got, want)
		}
	}
}
