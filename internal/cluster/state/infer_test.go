package state

import (
	"bytes"
	"maps"
	"strings"
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestReleaseFromZnodes(t *testing.T) {
	const (
		oldController = `{"version":1,"brokerid":1,"timestamp":"1"}`
		newController = `{"version":2,"brokerid":1,"timestamp":"1","kraftControllerEpoch":-1}`
		withID        = `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[1]}}`
	)
	for want, znodes := range map[string]map[string]string{
		"0.11.0 to 3.9": {"/brokers/topics/t": `{"version":1,"partitions":{"0":[1]}}`},
		"0.11.0 to 2.6": {"/controller": oldController},
		"2.4 to 2.6":    {"/controller": oldController, "/brokers/topics/t": `{"version":2,"partitions":{"0":[1]}}`},
		"2.8 to 3.3":    {"/controller": oldController, "/feature": `{"version":1,"features":{},"status":1}`, "/brokers/topics/t": withID},
		"3.3 to 3.9":    {"/controller": string(model.EncodeOutsider(7, 1)), "/feature": `{"version":2,"features":{},"status":1}`},
		"3.4 to 3.9":    {"/controller": newController, "/brokers/topics/t": withID},
	} {
		got := Infer(func(yield func(string, []byte) bool) {
			for path, data := range maps.All(znodes) {
				yield(path, []byte(data))
			}
		})
		equal(t, "the release", got.Release().String(), want)
	}
}

func TestProtocolFromZnodes(t *testing.T) {
	const withID, withoutID = `{"version":3,"topic_id":"AAAAAAAAAAAAAAAAAAAAAg","partitions":{"0":[1]}}`, `{"version":2,"partitions":{"0":[1]}}`
	for _, c := range []struct {
		feature, topic string
		want           model.InterBrokerProtocol
	}{
		{"", withoutID, model.IBP_2_6_IV0},
		{`{"version":1,"features":{},"status":0}`, withoutID, model.IBP_2_6_IV0},
		{`{"version":1,"features":{},"status":1}`, withoutID, model.IBP_2_7_IV2},
		{`{"version":1,"features":{},"status":1}`, withID, model.IBP_3_2_IV0},
		{`{"version":1,"features":{},"status":1}`, "", model.IBP_3_2_IV0},
		{`{"version":2,"features":{},"status":1}`, withID, model.LatestIBP},
		{`{"version":2,"features":{},"status":1}`, withoutID, model.LatestIBP},
		{"damaged", withID, model.LatestIBP},
	} {
		got := Infer(func(yield func(string, []byte) bool) {
			for path, data := range map[string]string{model.FeaturePath: c.feature, model.TopicPath("t"): c.topic} {
				if data != "" {
					yield(path, []byte(data))
				}
			}
		})
		equal(t, c.feature+" with "+c.topic, got.Inferred.Protocol, c.want.String())
	}
}

// An export has the protocol that was guessed. Reading it must not make a fact of that.
func TestAGuessedProtocolStaysAGuess(t *testing.T) {
	for config, known := range map[string]bool{`{}`: false, `{"ibp":"3.9-IV0"}`: false, `{"ibp":"3.9"}`: true, `{"ibp":"3.7"}`: true, `{"ibp":"3.6"}`: false} {
		text := `{"format":1,"config":` + config + `,"znodes":[]}`
		for range 2 {
			f, err := Load(strings.NewReader(text))
			if err != nil {
				t.Fatal(err)
			}
			equal(t, text+" shows Kafka 3.7", f.Config.Release().Has(model.IBP_3_7_IV0), known)
			var again bytes.Buffer
			if err := Write(&again, f); err != nil {
				t.Fatal(err)
			}
			text = again.String()
		}
	}
}

func TestAGuessFromTheFeatureZnodeSurvivesAnExport(t *testing.T) {
	tree := znodes.New()
	tree.Make(model.FeaturePath).Data = []byte(`{"version":1,"features":{},"status":1}`)
	var file bytes.Buffer
	if err := Write(&file, SnapshotAt(tree, "").File()); err != nil {
		t.Fatal(err)
	}
	read, err := ReadSnapshot(&file)
	if err != nil {
		t.Fatal(err)
	}
	equal(t, "the guess", read.Config.Inferred.Protocol, model.IBP_3_2_IV0.String())
	equal(t, "what is known", read.Config.Settings.Protocol(), model.NoIBP)
}
