package state

import (
	"maps"
	"strings"
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/znode"
)

// The formats of the znodes show which Kafka releases can have written them, and hint at the
// inter-broker protocol. Each of these samples is named for the version of its format.
const (
	controllerV1 = `{"version":1,"brokerid":1,"timestamp":"1"}`
	controllerV2 = `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`

	topicV1       = `{"version":1,"partitions":{"0":[1]}}`
	topicV2       = `{"version":2,"partitions":{"0":[1]}}`
	topicV3WithID = `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[1]}}`

	featureV1Disabled = `{"version":1,"features":{},"status":0}`
	featureV1         = `{"version":1,"features":{},"status":1}`
	featureV2         = `{"version":2,"features":{},"status":1}`
)

// sampleZnodes holds the data of /controller, /feature and one topic. An empty string omits the znode.
type sampleZnodes struct{ controller, feature, topic string }

func (z sampleZnodes) infer() Config {
	byPath := map[string][]byte{
		znode.ControllerPath: []byte(z.controller),
		znode.FeaturePath:    []byte(z.feature),
		znode.TopicPath("t"): []byte(z.topic),
	}
	maps.DeleteFunc(byPath, func(_ string, data []byte) bool { return len(data) == 0 })
	return Infer(maps.All(byPath))
}

func TestInferRelease(t *testing.T) {
	kstateAsController := string(znode.EncodeBrokerless(7, 1))
	tests := []struct {
		znodes sampleZnodes
		want   string
	}{
		{sampleZnodes{topic: topicV1}, "0.11.0 to 3.9"},
		{sampleZnodes{controller: controllerV1}, "0.11.0 to 2.6"},
		{sampleZnodes{controller: controllerV1, topic: topicV2}, "2.4 to 2.6"},
		{sampleZnodes{controller: controllerV1, feature: featureV1, topic: topicV3WithID}, "2.8 to 3.3"},
		{sampleZnodes{controller: kstateAsController, feature: featureV2}, "3.3 to 3.9"},
		{sampleZnodes{controller: controllerV2, topic: topicV3WithID}, "3.4 to 3.9"},
	}
	for _, tt := range tests {
		if got := tt.znodes.infer().Releases().String(); got != tt.want {
			t.Errorf("%+v: got release %s, want %s", tt.znodes, got, tt.want)
		}
	}
}

// Infer picks the newest protocol that fits the znodes. It trusts /feature more than a topic.
func TestInferProtocol(t *testing.T) {
	tests := []struct {
		znodes sampleZnodes
		want   model.InterBrokerProtocol
	}{
		{sampleZnodes{topic: topicV2}, model.IBP_2_6_IV0},
		{sampleZnodes{feature: featureV1Disabled, topic: topicV2}, model.IBP_2_6_IV0},
		{sampleZnodes{feature: featureV1, topic: topicV2}, model.IBP_2_7_IV2},
		{sampleZnodes{feature: featureV1, topic: topicV3WithID}, model.IBP_3_2_IV0},
		{sampleZnodes{feature: featureV1}, model.IBP_3_2_IV0},
		{sampleZnodes{feature: featureV2, topic: topicV3WithID}, model.LatestIBP},
		{sampleZnodes{feature: featureV2, topic: topicV2}, model.LatestIBP},
		{sampleZnodes{feature: "damaged", topic: topicV3WithID}, model.LatestIBP},
	}
	for _, tt := range tests {
		if got := tt.znodes.infer().Inferred.Protocol; got != tt.want.String() {
			t.Errorf("%+v: got protocol %s, want %s", tt.znodes, got, tt.want)
		}
	}
}

// An exported tree file records the protocol that kstate guessed, in a form such as "3.9-IV0".
// Loading the file must not turn that guess into a fact, even after a second export.
func TestGuessedProtocolDoesNotProveRelease(t *testing.T) {
	tests := []struct {
		config      string
		wantSince37 bool // whether the release is known to be 3.7 or later
	}{
		{`{}`, false},
		{`{"ibp":"3.9-IV0"}`, false},
		{`{"ibp":"3.9"}`, true},
		{`{"ibp":"3.7"}`, true},
		{`{"ibp":"3.6"}`, false},
	}
	for _, tt := range tests {
		text := `{"format":1,"config":` + tt.config + `,"znodes":[]}`
		for range 2 {
			file := mustLoad(t, text)
			if got := file.Config.Releases().Has(model.IBP_3_7_IV0); got != tt.wantSince37 {
				t.Errorf("%s: release is 3.7 or later: got %t, want %t", text, got, tt.wantSince37)
			}
			text = mustWrite(t, file)
		}
	}
}

func TestProtocolGuessedFromFeatureZnodeSurvivesExport(t *testing.T) {
	tree := znodes.New()
	tree.Make(znode.FeaturePath).Data = []byte(featureV1)
	exported := mustWrite(t, SnapshotAt(tree, "").File())

	snap, err := ReadSnapshot(strings.NewReader(exported))
	if err != nil {
		t.Fatal(err)
	}

	checkEqual(t, "guessed protocol", snap.Config.Inferred.Protocol, model.IBP_3_2_IV0.String())
	checkEqual(t, "known protocol", snap.Config.Settings.Protocol(), model.NoIBP)
}
